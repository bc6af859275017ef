package io.kvcluster.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The lease of an acquired lock. One thread runs {@link #keepAlive}; the other methods are thread-safe.
 *
 * <ul>
 *   <li><b>Must</b>: the deadline counts from before the write was sent. The cluster's TTL may start right then.
 *   <li><b>Must</b>: a lease that has reached its deadline stays invalid. The holder may already have been told so.
 *   <li><b>Must</b>: every write is conditional on a version of this holder's value. A delayed request then cannot
 *       affect another holder.
 * </ul>
 */
final class Lease {
    private final LockStore store;
    private final LeaseTimes times;
    private final long token;
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final AtomicBoolean released = new AtomicBoolean();
    private volatile long version;

    /** The error of the latest renewal attempt; null if it succeeded. */
    private volatile @Nullable String renewalError;
    /** Guarded by this. */
    private long deadlineNanos;
    /** Guarded by this. */
    private boolean ended;

    /** @param sentNanos the time before the acquiring write was sent */
    Lease(LockStore store, LeaseTimes times, long version, long sentNanos) {
        this.store = store;
        this.times = times;
        this.token = version;
        this.version = version;
        this.deadlineNanos = sentNanos + times.validityNanos();
    }

    LockStore store() {
        return store;
    }

    long token() {
        return token;
    }

    CompletableFuture<String> lost() {
        return lost;
    }

    Optional<String> renewalError() {
        return Optional.ofNullable(renewalError);
    }

    synchronized long remainingNanos() {
        return ended ? 0 : Math.max(0, deadlineNanos - store.nanoTime());
    }

    /** Invalidates the lease. Returns false if it had already ended. */
    synchronized boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    /** Deletes the key if it still has this holder's value. Only the first call has an effect. */
    void release() {
        if (released.compareAndSet(false, true)) {
            LockRelease.run(store, version);
        }
    }

    /** Renews the lease until it ends or is lost. A lost lease is not released, because its work may still be running. */
    void keepAlive() {
        String cause = "the renewal thread failed";
        try {
            Optional<String> loss;
            do {
                store.sleep(Math.max(0, remainingNanos() - times.validityNanos() + times.renewalIntervalNanos()));
                loss = renew();
            } while (loss.isEmpty());
            cause = loss.get();
        } catch (InterruptedException unused) {
            cause = "the renewal thread was interrupted";
        } finally {
            if (end()) {
                lost.complete(cause);
            }
        }
    }

    /** Extends the deadline, or returns the cause of the loss. */
    private Optional<String> renew() throws InterruptedException {
        // Any attempt of this renewal may be the one that was applied, so the earliest send time is the safe one.
        long firstSentNanos = store.nanoTime();

        for (int failures = 1; remainingNanos() > 0; failures++) {
            long sentNanos = store.nanoTime();
            switch (store.put(version, timeoutNanos())) {
                case ConditionalOutcome.Ended(WriteOutcome.Applied applied) -> {
                    if (extend(applied.version(), sentNanos)) {
                        return Optional.empty();
                    }
                }
                case ConditionalOutcome.Ended(WriteOutcome.NotApplied refused) -> {
                    if (refused.reason().equals(ClientReason.CLIENT_CLOSED.name())) {
                        return Optional.of("the client was closed");
                    }
                    renewalError = describe(refused.reason(), refused.message());
                }
                case ConditionalOutcome.Ended(WriteOutcome.Unknown(String reason, String message)) ->
                    renewalError = describe(reason, message);
                case ConditionalOutcome.Mismatch(long current) -> {
                    switch (current == 0 ? new LockStore.Owner.NotSelf() : store.owner(timeoutNanos())) {
                        case LockStore.Owner.Self(long renewed) -> {
                            if (extend(renewed, firstSentNanos)) {
                                return Optional.empty();
                            }
                        }
                        case LockStore.Owner.NotSelf unused -> {
                            return Optional.of("the lock's key was deleted or overwritten");
                        }
                        case LockStore.Owner.Unknown(String reason, String message) ->
                            renewalError = describe(reason, message);
                    }
                }
            }
            store.sleep(Math.min(LeaseTimes.backoffNanos(failures), remainingNanos()));
        }
        return Optional.of(
                "the lease was not renewed in time: " + renewalError().orElse("this process was paused"));
    }

    private long timeoutNanos() {
        return Math.min(times.renewalTimeoutNanos(), remainingNanos());
    }

    private synchronized boolean extend(long newVersion, long sentNanos) {
        version = newVersion;
        if (remainingNanos() == 0) {
            return false;
        }
        deadlineNanos = sentNanos + times.validityNanos();
        renewalError = null;
        return true;
    }

    private static String describe(String reason, String message) {
        return message + " [" + reason + "]";
    }
}
