package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.Invariant;

/**
 * A hash map from log location to position in the {@link RecordCache}. It uses primitive arrays, so that the garbage
 * collector has no references to trace. Open addressing with linear probing and backward-shift deletion (Knuth, TAOCP
 * 6.4, algorithm R).
 */
final class LocationTable {
    static final long ABSENT = -1;
    private static final int MIN_SLOTS = 64;
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    /** 0 marks a free slot. It is never a valid key, because a segment starts with its header. */
    private long[] keys = new long[MIN_SLOTS];

    private long[] values = new long[MIN_SLOTS];
    private int size;

    long get(long key) {
        int at = find(key);
        return keys[at] == key ? values[at] : ABSENT;
    }

    void put(long key, long value) {
        Invariant.check(key != 0 && value >= 0, "the key must not be 0 and the value must not be negative");
        int at = find(key);
        if (keys[at] == 0) {
            if (2 * (size + 1) > keys.length) {
                resize(2 * keys.length);
                at = find(key);
            }
            keys[at] = key;
            size++;
        }
        values[at] = value;
    }

    /** Returns the removed value, or {@link #ABSENT}. */
    long remove(long key) {
        int hole = find(key);
        if (keys[hole] != key) {
            return ABSENT;
        }
        long value = values[hole];
        int mask = keys.length - 1;
        for (int at = (hole + 1) & mask; keys[at] != 0; at = (at + 1) & mask) {
            // Shift the entry back, unless that would move it before its home slot.
            if (((at - home(keys[at])) & mask) >= ((at - hole) & mask)) {
                keys[hole] = keys[at];
                values[hole] = values[at];
                hole = at;
            }
        }
        keys[hole] = 0;
        size--;
        return value;
    }

    int size() {
        return size;
    }

    /** Returns the key's slot, or the free slot where it belongs. The table is never full. */
    private int find(long key) {
        int mask = keys.length - 1;
        int at = home(key);
        while (keys[at] != 0 && keys[at] != key) {
            at = (at + 1) & mask;
        }
        return at;
    }

    private int home(long key) {
        return (int) ((key * GOLDEN_GAMMA) >>> (Long.numberOfLeadingZeros(keys.length) + 1));
    }

    long allocatedBytes() {
        return 2L * Long.BYTES * keys.length;
    }

    /** Frees half of a table that is mostly empty. */
    void trim() {
        if (keys.length > MIN_SLOTS && 5 * size < keys.length) {
            resize(keys.length / 2);
        }
    }

    private void resize(int slots) {
        long[] oldKeys = keys;
        long[] oldValues = values;
        keys = new long[slots];
        values = new long[slots];
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldKeys[i] != 0) {
                int at = find(oldKeys[i]);
                keys[at] = oldKeys[i];
                values[at] = oldValues[i];
            }
        }
    }
}
