package io.kvcluster.node.seams.memory;

import io.kvcluster.node.seams.SystemEnvironment;

/** Budgets for tests that do not run a whole node. */
public final class TestMemory {
    /** No test reaches the limits of this heap. */
    public static final long AMPLE_BYTES = 16L << 30;

    private TestMemory() {}

    public static MemoryBudget ample() {
        return ofHeap(AMPLE_BYTES);
    }

    public static MemoryBudget ofHeap(long bytes) {
        return new MemoryBudget(bytes, bytes, SystemEnvironment.systemClock());
    }

    public static MemoryAccount account() {
        return account(AMPLE_BYTES);
    }

    /** Returns an account with exactly this limit. */
    public static MemoryAccount account(long bytes) {
        return new MemoryAccount(ample(), bytes, bytes, Priority.HIGH);
    }
}
