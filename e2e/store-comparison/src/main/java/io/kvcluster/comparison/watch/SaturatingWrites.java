package io.kvcluster.comparison.watch;

import io.kvcluster.client.bench.Load;
import io.kvcluster.client.bench.Pace;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Keeps a fixed number of writes in flight, and records the newest acknowledged version of each key. */
final class SaturatingWrites {
    static final int IN_FLIGHT = 50;

    private final Store store;
    private final AtomicLongArray acknowledged = new AtomicLongArray(Keys.COUNT);

    SaturatingWrites(Store store) {
        this.store = store;
    }

    /** Writes every key once. */
    void fill() {
        for (int first = 0; first < Keys.COUNT; first += IN_FLIGHT) {
            IntStream.range(first, Math.min(first + IN_FLIGHT, Keys.COUNT)).mapToObj(this::put).toList().forEach(CompletableFuture::join);
        }
    }

    /** Writes uniformly chosen keys, which a watch can rarely coalesce. Returns the latencies in microseconds. */
    Histogram run(double seconds) {
        Histogram micros = new ConcurrentHistogram(600_000_000L, 3);
        Load.run(new Pace.Closed(IN_FLIGHT), Duration.ofNanos((long) (seconds * 1e9)),
                (random, due) -> put(random.nextInt(Keys.COUNT)).thenRun(() -> micros.recordValue((System.nanoTime() - due) / 1_000)));
        return micros;
    }

    /** The newest acknowledged version of the key. */
    long version(int key) {
        return acknowledged.get(key);
    }

    private CompletableFuture<?> put(int key) {
        return store.put(Keys.name(key)).thenAccept(version -> acknowledged.accumulateAndGet(key, version, Math::max));
    }
}
