package io.kvcluster.node.peer.clock;

import io.kvcluster.node.seams.Clock;
import java.util.function.LongSupplier;

/**
 * The physical time source for HLC timestamps: the local wall clock, corrected to stay close to the median of the
 * members' clocks (ADR 25). Between comparisons by {@link ClockSkewMonitor} it follows the monotonic clock, so a wall-clock
 * jump cannot affect timestamps before it has been checked. Thread-safe.
 */
public final class CorrectedClock implements LongSupplier {
    private final Clock clock;
    private volatile long monotonicOffsetMillis;

    public CorrectedClock(Clock clock) {
        this.clock = clock;
        setCorrection(0);
    }

    /** Returns the corrected time in milliseconds since the Unix epoch. */
    @Override
    public long getAsLong() {
        return clock.nanos() / 1_000_000 + monotonicOffsetMillis;
    }

    /** @param millis the offset to add to the current wall-clock time */
    void setCorrection(long millis) {
        monotonicOffsetMillis = clock.wallMillis() + millis - clock.nanos() / 1_000_000;
    }
}
