package io.kvcluster.node.seams.memory;

import com.google.common.collect.Comparators;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The memory of one component. */
public final class MemoryAccount {
    /** The caches are checked each time that an account grows past a multiple of 1 MiB. */
    private static final int GROWTH_SHIFT = 20;

    private final MemoryBudget budget;
    private final long guaranteed;
    private final long max;
    private final Priority borrowing;
    private final AtomicLong used = new AtomicLong();
    private final LongAdder refusals = new LongAdder();
    private final LongAdder shortages = new LongAdder();
    private final MemoryQueue queue;

    MemoryAccount(MemoryBudget budget, long guaranteed, long max, Priority borrowing) {
        this.budget = budget;
        this.guaranteed = Math.min(guaranteed, max);
        this.max = max;
        this.borrowing = borrowing;
        this.queue = new MemoryQueue(this, budget);
    }

    /** Reserves bytes with the priority for their size. */
    public boolean tryReserve(long bytes) {
        return tryReserve(bytes, Priority.forSize(bytes));
    }

    /**
     * Returns false, and reserves nothing, if the bytes do not fit. An account that is nearly empty accepts any size, so that
     * the largest record can be processed on the smallest heap.
     */
    public boolean tryReserve(long bytes, Priority priority) {
        return tryExtend(0, bytes, priority);
    }

    /** Like {@link #tryReserve}, for work of bounded size that holds some bytes already. They do not keep it from running alone. */
    public boolean tryExtend(long heldBytes, long bytes, Priority priority) {
        boolean reserved = take(heldBytes, bytes, priority);
        if (!reserved) {
            countRefusal();
        }
        return reserved;
    }

    boolean take(long heldBytes, long bytes, Priority priority) {
        long before;
        do {
            before = used.get();
            if (!fits(before - heldBytes, heldBytes + bytes, priority)) {
                shortages.increment();
                return false;
            }
        } while (!used.compareAndSet(before, before + bytes));
        onReserved(before, bytes);
        return true;
    }

    private boolean fits(long before, long bytes, Priority priority) {
        if (before + bytes <= priority.partOf(guaranteed)) {
            return true;
        }
        long limit = limit(priority);
        return before + bytes <= limit || before <= limit / 4;
    }

    /** Reserves bytes even above the limit, for memory that is already allocated or has another bound. Negative amounts release. */
    public void charge(long bytes) {
        if (bytes > 0) {
            onReserved(used.getAndAdd(bytes), bytes);
        } else {
            release(-bytes);
        }
    }

    private void onReserved(long before, long bytes) {
        if (before >> GROWTH_SHIFT != (before + bytes) >> GROWTH_SHIFT) {
            budget.onGrowth();
        }
    }

    public void release(long bytes) {
        if (bytes != 0) {
            subtract(bytes);
            queue.grant();
        }
    }

    void subtract(long bytes) {
        used.addAndGet(-bytes);
    }

    public boolean hasRoom() {
        return hasRoom(Priority.HIGH);
    }

    public boolean hasRoom(Priority priority) {
        return fits(used.get(), 1, priority);
    }

    /** The most that the account may hold now, given the use of the others. */
    private long limit(Priority priority) {
        long pool = budget.poolFor(this, Comparators.min(priority, borrowing));
        return Math.min(priority.partOf(max), priority.partOf(guaranteed) + pool);
    }

    /** Returns an empty lease. */
    public MemoryLease newLease() {
        return new MemoryLease(this, 0, 0);
    }

    /** The queue for work that waits for memory instead of failing. */
    public MemoryQueue queue() {
        return queue;
    }

    public long used() {
        return used.get();
    }

    /** The most that the account may hold while the others are idle. */
    public long max() {
        return max;
    }

    long guaranteed() {
        return guaranteed;
    }

    /** Returns the number of refused reservations since startup. */
    public long refusals() {
        return refusals.sum();
    }

    /** Returns how often a reservation did not fit at once, whether it then waited or was refused. */
    public long shortages() {
        return shortages.sum();
    }

    /** Counts work that was refused for a limit of the caller. */
    public void countRefusal() {
        refusals.increment();
    }
}
