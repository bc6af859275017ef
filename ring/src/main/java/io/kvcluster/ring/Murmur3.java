package io.kvcluster.ring;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The first 64 bits of MurmurHash3_x64_128 (Austin Appleby, public domain) with seed 0. Clients and nodes hash the key
 * of every operation, and library implementations allocate nine objects per hash.
 */
final class Murmur3 {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int BLOCK = 2 * Long.BYTES;
    private static final long C1 = 0x87c37b91114253d5L;
    private static final long C2 = 0x4cf5ad432745937fL;

    private Murmur3() {}

    static long hash(byte[] key) {
        long h1 = 0;
        long h2 = 0;
        int offset = 0;
        for (; offset + BLOCK <= key.length; offset += BLOCK) {
            h1 = Long.rotateLeft(h1 ^ mixK1((long) LONG.get(key, offset)), 27) + h2;
            h1 = h1 * 5 + 0x52dce729;
            h2 = Long.rotateLeft(h2 ^ mixK2((long) LONG.get(key, offset + Long.BYTES)), 31) + h1;
            h2 = h2 * 5 + 0x38495ab5;
        }
        h1 ^= mixK1(tailWord(key, offset)) ^ key.length;
        h2 ^= mixK2(tailWord(key, offset + Long.BYTES)) ^ key.length;
        h1 += h2;
        h2 += h1;
        return finalMix(h1) + finalMix(h2);
    }

    /** Reads up to eight trailing bytes as a little-endian word. */
    private static long tailWord(byte[] key, int from) {
        long word = 0;
        for (int i = Math.min(key.length, from + Long.BYTES) - 1; i >= from; i--) {
            word = word << Byte.SIZE | (key[i] & 0xff);
        }
        return word;
    }

    private static long mixK1(long word) {
        return Long.rotateLeft(word * C1, 31) * C2;
    }

    private static long mixK2(long word) {
        return Long.rotateLeft(word * C2, 33) * C1;
    }

    private static long finalMix(long word) {
        long mixed = (word ^ (word >>> 33)) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ (mixed >>> 33);
    }
}
