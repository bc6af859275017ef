package io.kvcluster.client;

import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of the large puts in flight on one connection. Concurrent uploads share its bandwidth, so without a limit,
 * all of them would time out together. Thread-safe.
 */
final class UploadWindow {
    static final int BYTES = 4 << 20;

    private record Waiter(int bytes, CompletableFuture<Boolean> admitted) {}

    private final LinkedHashSet<Waiter> waiters = new LinkedHashSet<>();
    private long bytesInFlight;

    /** Prevents recursion: on a closed channel, each put leaves the window as soon as it has entered. */
    private boolean admitting;

    /** Completes with false after the wait. After true, the caller must {@link #leave}. */
    CompletableFuture<Boolean> enter(int bytes, long waitNanos) {
        Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
        synchronized (this) {
            if (waiters.isEmpty() && bytesInFlight < BYTES) {
                bytesInFlight += bytes;
                return CompletableFuture.completedFuture(true);
            }
            waiters.add(waiter);
        }
        return waiter.admitted()
                .completeOnTimeout(false, waitNanos, TimeUnit.NANOSECONDS)
                .thenApply(inTime -> inTime || !withdraw(waiter));
    }

    void leave(int bytes) {
        synchronized (this) {
            bytesInFlight -= bytes;
            if (admitting) {
                return;
            }
            admitting = true;
        }
        for (Waiter next = admitNext(); next != null; next = admitNext()) {
            next.admitted().complete(true);
        }
    }

    /** Returns false if the waiter was admitted meanwhile. */
    private synchronized boolean withdraw(Waiter waiter) {
        return waiters.remove(waiter);
    }

    private synchronized @Nullable Waiter admitNext() {
        if (waiters.isEmpty() || bytesInFlight >= BYTES) {
            admitting = false;
            return null;
        }
        bytesInFlight += waiters.getFirst().bytes();
        return waiters.removeFirst();
    }
}
