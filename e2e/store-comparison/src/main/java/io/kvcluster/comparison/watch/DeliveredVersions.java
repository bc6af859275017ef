package io.kvcluster.comparison.watch;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToIntFunction;

/** The newest version that watches have delivered for each key. */
final class DeliveredVersions implements Store.Listener {
    private static final int TIMEOUT_SECONDS = 60;
    private static final long POLL_NANOS = 500_000;

    private final AtomicLongArray versions;
    private final ToIntFunction<String> index;
    private final AtomicLong events = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /** @param index maps a key to a number below {@code keys} */
    DeliveredVersions(int keys, ToIntFunction<String> index) {
        this.versions = new AtomicLongArray(keys);
        this.index = index;
    }

    @Override
    public void onPut(String key, long version) {
        events.incrementAndGet();
        versions.accumulateAndGet(index.applyAsInt(key), version, Math::max);
    }

    @Override
    public void onFailure(Throwable cause) {
        failure.compareAndSet(null, cause);
    }

    long events() {
        return events.get();
    }

    /** Throws if a watch has failed. */
    void checkOpen() {
        if (failure.get() != null) {
            throw new IllegalStateException("a watch failed", failure.get());
        }
    }

    /** Waits for an event with this version or a later one, and throws if none arrives. */
    void await(int key, long version) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        checkOpen();
        while (versions.get(key) < version) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("no event for version " + version + " of key " + key + " within "
                        + TIMEOUT_SECONDS + " s; the last event had version " + versions.get(key));
            }
            LockSupport.parkNanos(POLL_NANOS);
            checkOpen();
        }
    }
}
