package io.kvcluster.client.bench;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One benchmark run: load the keys, warm up, then measure. The load continues without a pause from warm-up to
 * measurement, and an operation counts towards the phase in which it completes.
 */
public final class Bench {
    /** The maximum number of samples in a timeline. The sampling interval is about one second, or more in long runs. */
    public static final int MAX_SAMPLES = 300;

    private static final int LOAD_ATTEMPTS = 100;

    private final BenchPlan plan;
    private final OperationMix operations;
    private final LongAdder loaded = new LongAdder();
    private volatile Phase phase = Phase.LOAD;
    private volatile long succeededBeforePhase;

    public enum Phase {
        LOAD,
        WARM_UP,
        MEASURE
    }

    public Bench(KvClient client, BenchPlan plan) {
        this.plan = plan;
        this.operations = new OperationMix(client, plan);
    }

    public Phase phase() {
        return phase;
    }

    /** Returns the number of keys loaded so far. */
    public long loaded() {
        return loaded.sum();
    }

    /** Returns the number of successful operations in the current phase. */
    public long succeeded() {
        return totalSucceeded() - succeededBeforePhase;
    }

    /**
     * Runs the benchmark and blocks until it has finished.
     *
     * @param measured notified when the measurement starts and ends, to scrape the servers' metrics
     * @throws LoadFailure if a key cannot be loaded
     */
    public BenchResult run(MeasureListener measured) throws InterruptedException {
        if (plan.load()) {
            load();
        }
        Load load = Load.of(plan.pace(), operations, plan.seed());
        enter(Phase.WARM_UP);
        load.start();
        TimeUnit.NANOSECONDS.sleep(plan.warmUp().toNanos());
        measured.measuring(true);
        BenchResult result = measure(load);
        measured.measuring(false);
        load.stop();
        return result;
    }

    /** A key could not be written before the run. */
    public static final class LoadFailure extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private final String reason;

        LoadFailure(String reason, String message) {
            super("failed to load the keys: " + message + " [" + reason + "]");
            this.reason = reason;
        }

        public String reason() {
            return reason;
        }
    }

    /** Called on the thread that runs the benchmark. */
    @FunctionalInterface
    public interface MeasureListener {
        void measuring(boolean begins);
    }

    private BenchResult measure(Load load) throws InterruptedException {
        LatencyRecorder.Counts reads = new LatencyRecorder.Counts();
        LatencyRecorder.Counts puts = new LatencyRecorder.Counts();
        List<TimelineSample> timeline = new ArrayList<>();
        operations.reads().collect();
        operations.puts().collect();
        enter(Phase.MEASURE);
        long cpuBefore = cpuNanos();
        long begin = System.nanoTime();
        long last = begin;
        int intervals = intervals(plan.duration());
        for (int i = 1; i <= intervals; i++) {
            long due = begin + plan.duration().toNanos() / intervals * i;
            TimeUnit.NANOSECONDS.sleep(Math.max(0, due - System.nanoTime()));
            long now = System.nanoTime();
            LatencyRecorder.Counts newReads = operations.reads().collect();
            LatencyRecorder.Counts newPuts = operations.puts().collect();
            timeline.add(TimelineSample.of((now - begin) / 1e9, (now - last) / 1e9, newReads, newPuts));
            reads.add(newReads);
            puts.add(newPuts);
            last = now;
        }
        OptionalLong behind = load.backlog();
        double seconds = (last - begin) / 1e9;
        double cpuMicros = (cpuNanos() - cpuBefore) / 1e3;
        long count = reads.nanos.getTotalCount() + puts.nanos.getTotalCount();
        return new BenchResult(
                seconds,
                Latencies.of(reads, seconds),
                Latencies.of(puts, seconds),
                cpuMicros / Math.max(1, count),
                timeline,
                behind);
    }

    private static int intervals(Duration duration) {
        return (int) Math.clamp(duration.toSeconds(), 1, MAX_SAMPLES);
    }

    private void enter(Phase next) {
        succeededBeforePhase = totalSucceeded();
        phase = next;
    }

    private long totalSucceeded() {
        return operations.reads().succeeded() + operations.puts().succeeded();
    }

    private void load() throws InterruptedException {
        int inFlight = Math.min(plan.pace().inFlight(), 100);
        Semaphore permits = new Semaphore(inFlight);
        AtomicReference<@Nullable LoadFailure> failure = new AtomicReference<>();
        SplittableRandom random = new SplittableRandom(plan.seed());
        for (int i = 0; i < plan.keys() && failure.get() == null; i++) {
            permits.acquire();
            load(i, random.split(), LOAD_ATTEMPTS).thenAccept(outcome -> {
                switch (outcome) {
                    case WriteOutcome.Applied _ -> loaded.increment();
                    case WriteOutcome.NotApplied(String reason, String message, boolean _) ->
                        failure.set(new LoadFailure(reason, message));
                    case WriteOutcome.Unknown(String reason, String message) ->
                        failure.set(new LoadFailure(reason, message));
                }
                permits.release();
            });
        }
        permits.acquire(inFlight);
        LoadFailure failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }

    private CompletableFuture<WriteOutcome> load(int index, RandomGenerator random, int attempts) {
        return operations.load(index, random).thenCompose(outcome -> {
            boolean isFinal = outcome instanceof WriteOutcome.Applied
                    || (outcome instanceof WriteOutcome.NotApplied refused && !refused.retryable());
            return isFinal || attempts == 1
                    ? CompletableFuture.completedFuture(outcome)
                    : CompletableFuture.supplyAsync(
                                    () -> load(index, random, attempts - 1),
                                    CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS))
                            .thenCompose(later -> later);
        });
    }

    private static long cpuNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(Duration::toNanos)
                .orElse(0L);
    }
}
