package io.kvcluster.e2e.traffic;

import java.time.Duration;

/**
 * The interval of a fault, on the same clock as the history.
 *
 * @param fromNanos the time just before the injection
 * @param toNanos the time just after the fault completed or was undone
 */
public record FaultInterval(String description, long fromNanos, long toNanos) {
    /** Runs the fault and returns its interval. */
    public static FaultInterval measure(String what, Runnable fault) {
        long from = System.nanoTime();
        fault.run();
        return new FaultInterval(what, from, System.nanoTime());
    }

    /** Returns this interval with its end extended by the time that clients need to notice the fault. */
    public FaultInterval extendedBy(Duration time) {
        return new FaultInterval(description, fromNanos, toNanos + time.toNanos());
    }

    /** Returns true if the time is within the fault or the grace period {@code after} it. */
    boolean covers(long nanos, Duration after) {
        return nanos >= fromNanos && nanos <= toNanos + after.toNanos();
    }
}
