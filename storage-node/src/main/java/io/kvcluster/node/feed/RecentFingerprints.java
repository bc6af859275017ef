package io.kvcluster.node.feed;

import io.kvcluster.node.seams.memory.ByteBudget;
import java.util.Arrays;

/**
 * A bounded set that remembers at least the most recent fingerprints. It starts small, because most watches are idle, and
 * grows as far as its budget allows. Not thread-safe.
 */
public final class RecentFingerprints {
    private static final int MIN_SLOTS = 16;
    private static final int MAX_SLOTS = 8_192;

    private final ByteBudget budget;

    /** Two open-addressing tables, in which 0 marks a free slot. When the current one is half full, it replaces the other. */
    private long[] current = new long[MIN_SLOTS];

    private long[] previous = new long[MIN_SLOTS];
    private int size;
    private long reservedBytes;

    public RecentFingerprints(ByteBudget budget) {
        this.budget = budget;
    }

    public boolean contains(long fingerprint) {
        long stored = fingerprint | 1;
        return current[slotOf(current, stored)] == stored || previous[slotOf(previous, stored)] == stored;
    }

    public void add(long fingerprint) {
        long stored = fingerprint | 1;
        int slot = slotOf(current, stored);
        if (current[slot] != stored) {
            current[slot] = stored;
            if (++size == current.length / 2) {
                rotate();
            }
        }
    }

    private static int slotOf(long[] table, long stored) {
        int slot = (int) (stored >>> 1) & (table.length - 1);
        while (table[slot] != 0 && table[slot] != stored) {
            slot = (slot + 1) & (table.length - 1);
        }
        return slot;
    }

    private void rotate() {
        long[] oldest = previous;
        previous = current;
        size = 0;
        int slots = current.length < MAX_SLOTS && tryGrow() ? 2 * current.length : current.length;
        if (oldest.length == slots) {
            Arrays.fill(oldest, 0);
            current = oldest;
        } else {
            current = new long[slots];
        }
    }

    private boolean tryGrow() {
        long bytes = 2L * Long.BYTES * current.length;
        if (!budget.tryReserve(bytes)) {
            return false;
        }
        reservedBytes += bytes;
        return true;
    }

    public void close() {
        budget.release(reservedBytes);
        reservedBytes = 0;
    }
}
