package io.kvcluster.node.seams;

/** A source of wall-clock and monotonic time. Thread-safe. */
public interface Clock {
    /** Returns milliseconds since the Unix epoch. The value may jump, drift or decrease. */
    long wallMillis();

    /** Returns monotonic nanoseconds from an arbitrary origin. Compare values by subtracting them. */
    long nanos();
}
