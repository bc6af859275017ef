package io.kvcluster.client;

import java.util.concurrent.TimeUnit;

/** Deletes a lock's key if it has the contender's value. If that fails, the value expires. */
final class LockRelease {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long ATTEMPT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private LockRelease() {}

    /**
     * Also works on an interrupted thread, and preserves its interrupt flag.
     *
     * @param version the last known version of the contender's value, or 0 to read it first
     */
    static void run(LockStore store, long version) {
        boolean interrupted = Thread.interrupted();
        try {
            release(store, version);
        } catch (InterruptedException unused) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void release(LockStore store, long lastKnown) throws InterruptedException {
        long deadlineNanos = store.nanoTime() + TIMEOUT_NANOS;
        long version = lastKnown;
        for (int failures = 0; deadlineNanos - store.nanoTime() > 0; ) {
            long timeoutNanos = Math.min(ATTEMPT_TIMEOUT_NANOS, deadlineNanos - store.nanoTime());
            if (version == 0) {
                switch (store.owner(timeoutNanos)) {
                    case LockStore.Owner.Self(long current) -> version = current;
                    case LockStore.Owner.NotSelf unused -> {
                        return;
                    }
                    case LockStore.Owner.Unknown unknown -> {
                        if (unknown.reason().equals(ClientReason.CLIENT_CLOSED.name())
                                || AccessErrors.includes(unknown.reason())) {
                            return;
                        }
                        store.sleep(LeaseTimes.backoffNanos(++failures));
                    }
                }
                continue;
            }
            switch (store.delete(version, timeoutNanos)) {
                case ConditionalOutcome.Mismatch(long current)
                when current != 0 ->
                    version = 0; // A renewal with an unknown outcome, or the next holder, has written the key.
                case ConditionalOutcome.Ended(WriteOutcome.Unknown unused) ->
                    store.sleep(LeaseTimes.backoffNanos(++failures));
                case ConditionalOutcome.Ended(WriteOutcome.NotApplied refused)
                when refused.retryable() -> store.sleep(LeaseTimes.backoffNanos(++failures));
                default -> {
                    return;
                }
            }
        }
    }
}
