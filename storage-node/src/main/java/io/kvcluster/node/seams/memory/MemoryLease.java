package io.kvcluster.node.seams.memory;

import java.util.concurrent.atomic.AtomicLong;

/** The bytes that one piece of work holds until it ends. */
public final class MemoryLease implements AutoCloseable {
    private static final long CLOSED = -1;

    private final MemoryAccount account;
    private final AtomicLong held;

    /** The part that counts against the {@link AdmissionWindow}. */
    private long windowBytes;

    MemoryLease(MemoryAccount account, long bytes, long windowBytes) {
        this.windowBytes = windowBytes;
        this.account = account;
        this.held = new AtomicLong(bytes);
    }

    /** Adds bytes, with the priority for the total. Returns false if they do not fit or the lease is closed. */
    public boolean tryAdd(long bytes) {
        return tryAdd(bytes, Priority.forSize(bytes() + bytes));
    }

    public boolean tryAdd(long bytes, Priority priority) {
        return account.tryReserve(bytes, priority) && keep(bytes);
    }

    /** See {@link MemoryAccount#tryExtend}. */
    public boolean tryExtend(long bytes) {
        return tryExtend(bytes, Priority.forSize(bytes() + bytes));
    }

    /** Extends the lease to at least this size. */
    public boolean tryGrowTo(long total, Priority priority) {
        return total <= bytes() || tryExtend(total - bytes(), priority);
    }

    private boolean tryExtend(long bytes, Priority priority) {
        return account.tryExtend(bytes(), bytes, priority) && keep(bytes);
    }

    /** See {@link MemoryAccount#charge}. Has no effect after {@link #close}. */
    public void charge(long bytes) {
        account.charge(bytes);
        keep(bytes);
    }

    /** Charges the difference to the current size. For a lease that only one thread changes. */
    public void resize(long total) {
        if (total != bytes()) {
            charge(total - bytes());
        }
    }

    private boolean keep(long bytes) {
        long before;
        do {
            before = held.get();
            if (before == CLOSED) {
                account.release(bytes);
                return false;
            }
        } while (!held.compareAndSet(before, before + bytes));
        return true;
    }

    /** Moves up to this many bytes to a new lease. For a lease that only one thread uses. */
    public MemoryLease split(long bytes) {
        long moved = Math.min(bytes, bytes());
        held.addAndGet(-moved);
        long movedWindow = Math.min(moved, windowBytes);
        windowBytes -= movedWindow;
        return new MemoryLease(account, moved, movedWindow);
    }

    public long bytes() {
        return Math.max(0, held.get());
    }

    /** Closes the lease, and lets the next stage of the same work reserve the bytes before waiting work gets them. */
    public void closeFor(Runnable nextStage) {
        account.subtract(end());
        nextStage.run();
        account.queue().grant();
    }

    /** Idempotent. */
    @Override
    public void close() {
        account.release(end());
    }

    /** Returns the bytes to release. */
    private long end() {
        long bytes = held.getAndSet(CLOSED);
        if (bytes != CLOSED && windowBytes > 0) {
            account.queue().leaveWindow(windowBytes);
        }
        return Math.max(0, bytes);
    }
}
