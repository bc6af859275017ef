package io.kvcluster.node.peer.clock;

import io.kvcluster.node.seams.Clock;
import java.util.function.LongSupplier;

/**
 * The time of this node's stamps: its wall clock, held near the median of its peers' wall clocks (ADR 25). Between two comparisons of
 * {@link ClockWatch} it follows the monotonic clock, so that a wall clock that jumps moves no stamp before it was compared. Any thread.
 */
public final class MembersClock implements LongSupplier {
    private final Clock clock;
    private volatile long aheadOfMonotonic;

    public MembersClock(Clock clock) {
        this.clock = clock;
        correct(0);
    }

    /** Milliseconds since 1970. */
    @Override
    public long getAsLong() {
        return clock.nanos() / 1_000_000 + aheadOfMonotonic;
    }

    /** @param millis to add to the wall clock of now */
    void correct(long millis) {
        aheadOfMonotonic = clock.wallMillis() + millis - clock.nanos() / 1_000_000;
    }
}
