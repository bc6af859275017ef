package io.kvcluster.node.seams.experiment;

import io.kvcluster.node.seams.Clock;
import java.util.function.Supplier;

/**
 * A wall clock with an injected offset and drift. The monotonic clock is unchanged, because real monotonic clocks do
 * not err by seconds.
 */
final class SkewedClock implements Clock {
    private static final long MILLION = 1_000_000;

    private final Clock real;
    private final Supplier<ActiveFaults> faults;

    SkewedClock(Clock real, Supplier<ActiveFaults> faults) {
        this.real = real;
        this.faults = faults;
    }

    @Override
    public long wallMillis() {
        ActiveFaults now = faults.get();
        long drifting = (real.nanos() - now.sinceNanos()) / MILLION;
        return real.wallMillis()
                + now.faults().clockOffsetMillis()
                + drifting * now.faults().clockDriftPpm() / MILLION;
    }

    @Override
    public long nanos() {
        return real.nanos();
    }
}
