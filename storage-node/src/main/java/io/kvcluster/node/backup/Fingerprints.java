package io.kvcluster.node.backup;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A set of strings that takes 8 bytes for each. It can contain a string that was not added, with negligible probability. */
final class Fingerprints {
    private long[] hashes = new long[64];
    private int size;
    private boolean sorted = true;

    void add(String text) {
        if (size == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * size);
        }
        hashes[size++] = hash(text);
        sorted = false;
    }

    boolean contains(String text) {
        if (!sorted) {
            Arrays.sort(hashes, 0, size);
            sorted = true;
        }
        return Arrays.binarySearch(hashes, 0, size, hash(text)) >= 0;
    }

    private static long hash(String text) {
        return Hashing.farmHashFingerprint64()
                .hashString(text, StandardCharsets.UTF_8)
                .asLong();
    }
}
