package io.kvcluster.comparison.watch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Keeps a fixed number of writes in flight, and records the newest acknowledged version of each key. */
final class ClosedLoop {
    static final int IN_FLIGHT = 50;
    private static final int DONE = -1;

    private final Store store;
    private final AtomicLongArray acknowledged = new AtomicLongArray(Keys.COUNT);

    ClosedLoop(Store store) {
        this.store = store;
    }

    /** Writes every key once. */
    void fill() {
        AtomicInteger next = new AtomicInteger();
        write(() -> {
            int key = next.getAndIncrement();
            return key < Keys.COUNT ? key : DONE;
        });
    }

    /** Writes uniformly chosen keys, which a watch can rarely coalesce. Returns the latencies in microseconds. */
    Histogram run(double seconds) {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        return write(
                () -> System.nanoTime() - end < 0 ? ThreadLocalRandom.current().nextInt(Keys.COUNT) : DONE);
    }

    /** The newest acknowledged version of the key. */
    long version(int key) {
        return acknowledged.get(key);
    }

    private Histogram write(IntSupplier keys) {
        Histogram micros = new ConcurrentHistogram(600_000_000L, 3);
        CompletableFuture<?>[] callers = new CompletableFuture<?>[IN_FLIGHT];
        for (int i = 0; i < IN_FLIGHT; i++) {
            callers[i] = new CompletableFuture<Void>();
            writeNext(keys, micros, callers[i]);
        }
        CompletableFuture.allOf(callers).join();
        return micros;
    }

    private void writeNext(IntSupplier keys, Histogram micros, CompletableFuture<?> caller) {
        int key = keys.getAsInt();
        if (key == DONE) {
            caller.complete(null);
            return;
        }
        long start = System.nanoTime();
        store.put(Keys.name(key))
                .thenAccept(version -> {
                    micros.recordValue((System.nanoTime() - start) / 1_000);
                    acknowledged.accumulateAndGet(key, version, Math::max);
                    writeNext(keys, micros, caller);
                })
                .exceptionally(failure -> {
                    caller.completeExceptionally(failure);
                    return null;
                });
    }
}
