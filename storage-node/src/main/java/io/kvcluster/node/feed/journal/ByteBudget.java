package io.kvcluster.node.feed.journal;

import java.util.concurrent.atomic.AtomicLong;

/** A node-wide memory limit. Thread-safe. */
public final class ByteBudget {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public ByteBudget(long limit) {
        this.limit = limit;
    }

    /** Returns false, and reserves nothing, if the limit would be exceeded. */
    public boolean tryReserve(long bytes) {
        if (used.addAndGet(bytes) > limit) {
            used.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Reserves bytes even above the limit. The caller has checked {@link #hasRoom} for a bounded amount. */
    public void forceReserve(long bytes) {
        used.addAndGet(bytes);
    }

    public boolean hasRoom() {
        return used.get() < limit;
    }

    public void release(long bytes) {
        used.addAndGet(-bytes);
    }

    public long used() {
        return used.get();
    }

    public long limit() {
        return limit;
    }
}
