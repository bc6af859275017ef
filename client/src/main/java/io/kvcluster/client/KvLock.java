package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that this process has acquired. A background thread renews its lease until it is closed or lost. The lock is
 * not reentrant and belongs to no thread. Thread-safe.
 *
 * <p>A process can pause between checking {@link #isHeld} and acting. To protect keys of the same cluster, write
 * them in a transaction with {@link KvTransaction#requireHeld} or {@link Txn.Builder#ifHeld(KvLock)}. For another
 * resource, send the {@link #token} with every request, and let it reject tokens below the highest that it has seen.
 */
public final class KvLock implements AutoCloseable {
    private final Lease lease;
    private final Thread renewer;

    KvLock(Lease lease) {
        this.lease = lease;
        this.renewer = Thread.ofPlatform().daemon().name("kv-lock-renewal").start(lease::keepAlive);
    }

    /** Returns the {@link LockOptions#holder holder description} in a value that was read from a lock's key. */
    public static ByteString holderOf(ByteString value) {
        return LockValue.holder(value);
    }

    /** Returns the lock's key. */
    public ByteString key() {
        return lease.store().key();
    }

    /** Returns the value that the key has for exactly as long as the cluster grants this lock. Renewals do not change it. */
    public ByteString value() {
        return lease.store().value();
    }

    /** Returns the fencing token, which is greater than that of every earlier holder. Renewals do not change it. */
    public long token() {
        return lease.token();
    }

    /** Returns whether the lease is still valid. Sends no request. Once false, it stays false. */
    public boolean isHeld() {
        return remaining().isPositive();
    }

    /** Returns how long the lease stays valid without another renewal, or zero if the lock is not held. */
    public Duration remaining() {
        return Duration.ofNanos(lease.remainingNanos());
    }

    /**
     * Returns a future that completes with a description of the cause if the lock is lost before it is closed.
     * Continuations run on the renewal thread and may block.
     */
    public CompletableFuture<String> lost() {
        return lease.lost().copy();
    }

    /** Returns a description of the error while renewals are failing, and empty otherwise. */
    public Optional<String> renewalError() {
        return lease.renewalError();
    }

    /**
     * Stops the renewals and releases the lock, which blocks for up to 5 s. If the release fails, the lease expires.
     * Also close a lost lock once its work has stopped. This never affects a later holder.
     */
    @Override
    public void close() {
        boolean wasRenewing = lease.end();
        if (wasRenewing) {
            renewer.interrupt();
        }
        lease.release();
    }
}
