package io.kvcluster.e2e.restart;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Callers that start operations on a fixed schedule. Latency counts from the scheduled start, so it includes the wait behind a slow operation. */
final class OpenLoop implements AutoCloseable {
    /** An operation that is this late fails without being sent, so that the load ends even if the store does not respond. */
    private static final Duration MAX_BACKLOG = Duration.ofSeconds(30);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<List<Sample>>> running = new ArrayList<>();
    private final long startNanos;
    private volatile long stopNanos = Long.MAX_VALUE;

    /**
     * @param due the scheduled start, since the start of the load
     * @param generatorDelay the part of the latency in which the caller was free, but its thread did not run
     * @param error empty if the operation succeeded
     */
    record Sample(String kind, Duration due, Duration latency, Duration generatorDelay, String error) {}

    /** @param rate the operations per second of all callers, which take the kinds in turn */
    OpenLoop(List<String> kinds, Function<String, Caller> newCaller, int callers, int rate) {
        List<Caller> created = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            created.add(newCaller.apply(kinds.get(i % kinds.size())));
        }
        startNanos = System.nanoTime();
        long gap = Duration.ofSeconds(1).toNanos() / rate;
        for (int i = 0; i < callers; i++) {
            int index = i;
            running.add(CompletableFuture.supplyAsync(
                    () -> run(kinds.get(index % kinds.size()), created.get(index), index * gap, callers * gap),
                    threads));
        }
    }

    private List<Sample> run(String kind, Caller caller, long offset, long interval) {
        List<Sample> samples = new ArrayList<>();
        Random random = new Random(offset);
        try (caller) {
            for (long due = startNanos + offset; due < stopNanos; due += interval) {
                long free = Math.max(due, System.nanoTime());
                pauseUntil(due);
                long sent = System.nanoTime();
                String error = sent - due > MAX_BACKLOG.toNanos()
                        ? "not sent within " + MAX_BACKLOG.toSeconds() + " s"
                        : attempt(caller, random.nextInt(Caller.OPERATIONS));
                samples.add(new Sample(
                        kind,
                        Duration.ofNanos(due - startNanos),
                        Duration.ofNanos(System.nanoTime() - due),
                        Duration.ofNanos(sent - free),
                        error));
            }
        }
        return samples;
    }

    private static String attempt(Caller caller, int operation) {
        try {
            caller.call(operation);
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage()).strip() + " (" + e.getClass().getSimpleName() + ")";
        }
    }

    static void pause(Duration time) {
        pauseUntil(System.nanoTime() + time.toNanos());
    }

    private static void pauseUntil(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Completes the operations that are already due, and returns all samples. */
    List<Sample> stop() {
        close();
        return running.stream().flatMap(caller -> caller.join().stream()).toList();
    }

    @Override
    public void close() {
        stopNanos = Math.min(stopNanos, System.nanoTime());
        threads.close();
    }
}
