package io.kvcluster.node.storage.index;

import java.nio.ByteBuffer;

/**
 * A Bloom filter in a buffer, with 12 bits per key and about 1% false positives. All bits of a key are in one 64-bit
 * word, so a lookup costs one cache miss.
 */
record BloomFilter(ByteBuffer words) {
    private static final int BITS_PER_KEY = 12;
    private static final int PROBES = 5;

    static int bytes(int keys) {
        return Math.ceilDiv(keys * BITS_PER_KEY, Long.SIZE) * Long.BYTES;
    }

    void add(long hash) {
        int at = offset(hash);
        words.putLong(at, words.getLong(at) | mask(hash));
    }

    boolean mayContain(long hash) {
        long mask = mask(hash);
        return (words.getLong(offset(hash)) & mask) == mask;
    }

    private int offset(long hash) {
        return (int) Math.unsignedMultiplyHigh(hash, words.capacity() / Long.BYTES) * Long.BYTES;
    }

    private static long mask(long hash) {
        long mask = 0;
        for (int probe = 0; probe < PROBES; probe++) {
            mask |= 1L << (hash >>> (6 * probe));
        }
        return mask;
    }
}
