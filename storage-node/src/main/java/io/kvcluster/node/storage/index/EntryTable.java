package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.Invariant;
import io.kvcluster.node.storage.log.Location;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of index entries by partition and key, laid out for memory locality, because cache misses dominate the
 * cost of random key access. The numeric fields of an entry form one row of a long array, and its key and metadata
 * share one byte array. Updates happen in place and produce no garbage.
 */
final class EntryTable {
    static final int NONE = -1;
    /** Memory overhead of a row, excluding key and metadata. */
    static final int ROW_BYTES = 80;

    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;
    private static final int LONGS = 5;
    private static final int LSN = 0;
    /** Segment and offset. */
    private static final int LOCATION = 1;
    /** Length in the log, and partition. */
    private static final int LENGTH = 2;
    /** Hash, and length of the key. */
    private static final int KEY = 3;
    /** The next row in the bucket or in the free list, and the flags. */
    private static final int NEXT = 4;

    private static final long USED = 1;
    private static final long DIRTY = 2;

    private long[] rows = new long[LONGS * 64];
    /** Key and metadata; null for a free row. */
    private byte[] @Nullable [] keysAndMeta = new byte[64][];
    /** The first row of each bucket, plus one. */
    private int[] buckets = new int[64];

    private int allocatedRows;
    private int free = NONE;
    private int size;
    private int hand = NONE;
    private long bytes;

    int size() {
        return size;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the key's row, or {@link #NONE}. */
    int find(int partition, Key key) {
        int hash = hash(partition, key);
        for (int row = buckets[hash & (buckets.length - 1)] - 1; row != NONE; row = high(row, NEXT)) {
            if (high(row, KEY) == hash && low(row, LENGTH) == partition && hasKey(row, key.bytes())) {
                return row;
            }
        }
        return NONE;
    }

    private static int hash(int partition, Key key) {
        return (int) ((((long) partition << Integer.SIZE) + key.hashCode()) * GOLDEN_GAMMA >>> Integer.SIZE);
    }

    private boolean hasKey(int row, byte[] key) {
        return Arrays.equals(keyAndMeta(row), 0, low(row, KEY), key, 0, key.length);
    }

    // --- row access ---

    int partition(int row) {
        return low(row, LENGTH);
    }

    Key key(int row) {
        return Key.of(Arrays.copyOf(keyAndMeta(row), low(row, KEY)));
    }

    Location at(int row) {
        return new Location(high(row, LOCATION), low(row, LOCATION), high(row, LENGTH));
    }

    IndexEntry entry(int row) {
        byte[] keyAndMeta = keyAndMeta(row);
        return new IndexEntry(
                rows[row * LONGS + LSN], at(row), Arrays.copyOfRange(keyAndMeta, low(row, KEY), keyAndMeta.length));
    }

    void set(int row, IndexEntry entry) {
        byte[] keyAndMeta = keyAndMeta(row);
        int keyLength = low(row, KEY);
        byte[] meta = entry.meta();
        if (keyAndMeta.length != keyLength + meta.length) {
            bytes += keyLength + meta.length - keyAndMeta.length;
            keyAndMeta = Arrays.copyOf(keyAndMeta, keyLength + meta.length);
            keysAndMeta[row] = keyAndMeta;
        }
        System.arraycopy(meta, 0, keyAndMeta, keyLength, meta.length);
        Location at = entry.at();
        rows[row * LONGS + LSN] = entry.lsn();
        rows[row * LONGS + LOCATION] = pack(at.segment(), at.offset());
        rows[row * LONGS + LENGTH] = pack(at.length(), low(row, LENGTH));
    }

    /** Records a hit, which makes {@link #nextVictim} skip the row once. */
    void markUsed(int row) {
        rows[row * LONGS + NEXT] |= USED;
    }

    boolean isDirty(int row) {
        return (rows[row * LONGS + NEXT] & DIRTY) != 0;
    }

    void markDirty(int row) {
        rows[row * LONGS + NEXT] |= DIRTY;
    }

    void markClean(int row) {
        rows[row * LONGS + NEXT] &= ~DIRTY;
    }

    // --- insertion and eviction ---

    /** Adds a row for a key that is not in the table, and returns it. */
    int add(int partition, Key key, IndexEntry entry) {
        int row = free;
        if (row != NONE) {
            free = high(row, NEXT);
        } else {
            row = allocatedRows++;
            if (row == keysAndMeta.length) {
                grow();
            }
        }
        byte[] bytesOfKey = key.bytes();
        int hash = hash(partition, key);
        int bucket = hash & (buckets.length - 1);
        keysAndMeta[row] = bytesOfKey.clone();
        rows[row * LONGS + LENGTH] = pack(0, partition);
        rows[row * LONGS + KEY] = pack(hash, bytesOfKey.length);
        rows[row * LONGS + NEXT] = pack(buckets[bucket] - 1, 0);
        buckets[bucket] = row + 1;
        size++;
        bytes += ROW_BYTES + bytesOfKey.length;
        set(row, entry);
        return row;
    }

    void remove(int row) {
        int bucket = high(row, KEY) & (buckets.length - 1);
        int after = high(row, NEXT);
        if (buckets[bucket] - 1 == row) {
            buckets[bucket] = after + 1;
        } else {
            int before = buckets[bucket] - 1;
            while (high(before, NEXT) != row) {
                before = high(before, NEXT);
            }
            rows[before * LONGS + NEXT] = pack(after, low(before, NEXT));
        }
        bytes -= ROW_BYTES + keyAndMeta(row).length;
        size--;
        keysAndMeta[row] = null;
        rows[row * LONGS + NEXT] = pack(free, 0);
        free = row;
    }

    /**
     * Returns the next row to evict: one that was not used since it was last examined (CLOCK, Corbató 1968). The table
     * must not be empty.
     */
    int nextVictim() {
        Invariant.check(size > 0, "cannot evict from an empty cache");
        while (true) {
            hand = (hand + 1) % allocatedRows;
            if (keysAndMeta[hand] != null) {
                if ((rows[hand * LONGS + NEXT] & USED) == 0) {
                    return hand;
                }
                rows[hand * LONGS + NEXT] &= ~USED;
            }
        }
    }

    private void grow() {
        int capacity = 2 * keysAndMeta.length;
        rows = Arrays.copyOf(rows, LONGS * capacity);
        keysAndMeta = Arrays.copyOf(keysAndMeta, capacity);
        buckets = new int[capacity];
        for (int row = 0; row < capacity / 2; row++) {
            int bucket = high(row, KEY) & (capacity - 1);
            rows[row * LONGS + NEXT] = pack(buckets[bucket] - 1, low(row, NEXT));
            buckets[bucket] = row + 1;
        }
    }

    private byte[] keyAndMeta(int row) {
        byte[] keyAndMeta = keysAndMeta[row];
        if (keyAndMeta == null) {
            throw new IllegalStateException("row " + row + " is free");
        }
        return keyAndMeta;
    }

    private int high(int row, int column) {
        return (int) (rows[row * LONGS + column] >>> Integer.SIZE);
    }

    private int low(int row, int column) {
        return (int) rows[row * LONGS + column];
    }

    private static long pack(int high, int low) {
        return (long) high << Integer.SIZE | (low & 0xFFFF_FFFFL);
    }
}
