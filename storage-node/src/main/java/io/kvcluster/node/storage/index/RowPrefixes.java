package io.kvcluster.node.storage.index;

import java.util.Arrays;

/**
 * The prefixes of a row's key that Bloom filters contain: those that end at one of its first four slashes or colons. A scan
 * skips the runs that lack its prefix. Part of the file format.
 */
final class RowPrefixes {
    private static final int MAX_PER_KEY = 4;

    private RowPrefixes() {}

    /** Returns the lengths of the prefixes, shortest first. */
    static int[] lengths(byte[] rowKey) {
        int[] lengths = new int[MAX_PER_KEY];
        int count = 0;
        for (int at = Row.PARTITION_BYTES; at < rowKey.length && count < MAX_PER_KEY; at++) {
            if (rowKey[at] == '/' || rowKey[at] == ':') {
                lengths[count++] = at + 1;
            }
        }
        return Arrays.copyOf(lengths, count);
    }

    /** Returns the longest prefix, or an empty array if there is none. */
    static byte[] longest(byte[] rowKey) {
        int[] lengths = lengths(rowKey);
        return Arrays.copyOf(rowKey, lengths.length == 0 ? 0 : lengths[lengths.length - 1]);
    }

    static boolean share(byte[] first, byte[] second, int length) {
        return Math.min(first.length, second.length) >= length && Arrays.equals(first, 0, length, second, 0, length);
    }
}
