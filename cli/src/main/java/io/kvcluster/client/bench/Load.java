package io.kvcluster.client.bench;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;

/** Starts asynchronous operations until it is stopped. {@code kv bench} and the project's other benchmarks share it. */
public interface Load {
    /** Starts one operation. Called on any thread. */
    interface Operation {
        /** @param dueNanos the {@link System#nanoTime} from which the latency counts */
        CompletableFuture<?> start(RandomGenerator random, long dueNanos);
    }

    /** The result of {@link #run}. */
    record Completed(long operations, double perSecond) {}

    static Load of(Pace pace, Operation operation, long seed) {
        return switch (pace) {
            case Pace.Closed closed -> new ClosedLoops(operation, closed.inFlight(), seed);
            case Pace.Open open -> new OpenLoop(operation, open, seed);
        };
    }

    /**
     * Runs a load for the duration, and waits for the operations in flight.
     *
     * @throws CompletionException as soon as an operation fails
     */
    static Completed run(Pace pace, Duration duration, Operation operation) {
        LongAdder completed = new LongAdder();
        CompletableFuture<Boolean> failure = new CompletableFuture<>();
        long begin = System.nanoTime();
        Load load = of(
                pace,
                (random, due) -> operation.start(random, due).whenComplete((_, thrown) -> {
                    if (thrown != null) {
                        failure.completeExceptionally(thrown);
                    }
                    completed.increment();
                }),
                begin);
        load.start();
        failure.handle((_, _) -> true)
                .completeOnTimeout(false, duration.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        try {
            load.stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
        failure.getNow(false);
        return new Completed(completed.sum(), completed.sum() * 1e9 / (System.nanoTime() - begin));
    }

    void start();

    /** Returns the number of operations that are due but incomplete, or empty for a closed loop. */
    OptionalLong backlog();

    /** Stops starting operations and waits for those in flight. */
    void stop() throws InterruptedException;
}
