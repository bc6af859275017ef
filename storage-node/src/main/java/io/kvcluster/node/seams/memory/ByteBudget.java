package io.kvcluster.node.seams.memory;

import java.util.concurrent.atomic.AtomicLong;

/** A part of an account with its own limit, so that one user of the account cannot starve another. */
public final class ByteBudget {
    private final MemoryAccount account;
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public ByteBudget(MemoryAccount account, long limit) {
        this.account = account;
        this.limit = limit;
    }

    /** Returns false, and reserves nothing, if the limit or the account would be exceeded. */
    public boolean tryReserve(long bytes) {
        if (used.addAndGet(bytes) > limit || !account.tryReserve(bytes, Priority.HIGH)) {
            used.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Reserves bytes even above the limit. The caller has checked {@link #hasRoom} for a bounded amount. */
    public void forceReserve(long bytes) {
        used.addAndGet(bytes);
        account.charge(bytes);
    }

    /** A quarter of the limit is available even if the other users have filled the account. */
    public boolean hasRoom() {
        long now = used.get();
        return now < limit && (now <= limit / 4 || account.hasRoom());
    }

    public void release(long bytes) {
        used.addAndGet(-bytes);
        account.release(bytes);
    }

    public long used() {
        return used.get();
    }

    public long limit() {
        return limit;
    }
}
