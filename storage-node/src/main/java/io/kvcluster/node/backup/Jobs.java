package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Loop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs one background job at a time for callers that poll, and keeps each result until it is fetched. Confined to one loop. */
final class Jobs<K, R> {
    /** An older result could be out of date. This also limits their number. */
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(2);

    private record Kept<R>(R result, Loop.Timer expiry) {}

    private final Loop loop;
    private final Map<K, Kept<R>> results = new LinkedHashMap<>();
    private @Nullable K running;

    Jobs(Loop loop) {
        this.loop = loop;
    }

    /**
     * Returns the job's result if there is one. Otherwise, starts the job unless one is running.
     *
     * @param job passes its result to the given consumer, on any thread
     */
    Optional<R> poll(K key, Consumer<Consumer<R>> job) {
        Kept<R> kept = results.remove(key);
        if (kept != null) {
            kept.expiry().cancel();
            return Optional.of(kept.result());
        }
        if (running == null) {
            running = key;
            job.accept(result -> loop.post(() -> {
                running = null;
                results.put(key, new Kept<>(result, loop.schedule(KEEP_NANOS, () -> results.remove(key))));
            }));
        }
        return Optional.empty();
    }

    Optional<K> running() {
        return Optional.ofNullable(running);
    }
}
