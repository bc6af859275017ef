package io.kvcluster.node.seams;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The virtual-time event queue of a simulated cluster. Every loop task, timer and frame delivery is an event. Events
 * with the same time run in submission order, so a seed determines exactly one run.
 *
 * <p>A task that would block its thread, for example in an fsync, calls {@link #elapse} with the duration. The rest of
 * the task and the next tasks of its loop are delayed by that duration.
 */
public final class SimWorld {
    /** The number of events after which one {@code run} call fails as an endless loop. */
    private static final long EVENTS_PER_RUN = 50_000_000;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final long seed;
    private long sequence;
    private long nanos;
    private long elapsed;
    private long executedEvents;

    private record Event(long atNanos, long sequence, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    public SimWorld(long seed) {
        this.seed = seed;
    }

    public long seed() {
        return seed;
    }

    /**
     * Returns a generator that is independent of other purposes, so adding a purpose does not change existing random
     * sequences.
     */
    public RandomGenerator newRandom(String purpose) {
        return new SplittableRandom(new SplittableRandom(seed).nextLong() + purpose.hashCode());
    }

    public long nanos() {
        return nanos + elapsed;
    }

    public void at(long delayNanos, Runnable task) {
        events.add(new Event(nanos() + Math.max(0, delayNanos), sequence++, task));
    }

    /** Blocks the current task for this many nanoseconds of virtual time. */
    public void elapse(long duration) {
        elapsed += duration;
    }

    /**
     * Returns whether the current task has blocked. If so, the tasks that it posts must run after the events that are
     * due in the meantime.
     */
    boolean hasElapsed() {
        return elapsed > 0;
    }

    /** Runs all events that are due within the duration. */
    public void runFor(long durationNanos) {
        long end = nanos + durationNanos;
        runWhile(() -> !events.isEmpty() && events.peek().atNanos <= end);
        nanos = end;
    }

    /** Advances the time without running events, as if every machine had been suspended. Due events run late. */
    public void skip(Duration duration) {
        nanos += duration.toNanos();
    }

    public void runForMillis(long millis) {
        runFor(millis * 1_000_000);
    }

    /**
     * Runs events until the condition holds.
     *
     * @throws AssertionError if it does not hold within the time limit
     */
    public void runUntil(String description, long withinMillis, BooleanSupplier condition) {
        long end = nanos + withinMillis * 1_000_000;
        runWhile(() -> !condition.getAsBoolean() && !events.isEmpty() && events.peek().atNanos <= end);
        if (!condition.getAsBoolean()) {
            throw new AssertionError("not within " + withinMillis + " ms: " + description);
        }
    }

    private void runWhile(BooleanSupplier condition) {
        for (long count = 0; condition.getAsBoolean(); count++) {
            if (count == EVENTS_PER_RUN) {
                throw new AssertionError("endless: " + EVENTS_PER_RUN + " events without an end");
            }
            Event next = events.remove();
            nanos = Math.max(nanos, next.atNanos);
            executedEvents++;
            elapsed = 0;
            next.task.run();
            elapsed = 0;
        }
    }

    /** Returns the number of events executed so far, which is equal for two runs with the same seed. */
    public long executedEvents() {
        return executedEvents;
    }
}
