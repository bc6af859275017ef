package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Clock;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * Measures the age of HLC times, such as those of recovery points, with the monotonic clock. Not thread-safe.
 *
 * <p><b>Must</b>: time during which the HLC stands still counts. It does so after the wall clocks are set back.
 */
public final class HlcAges {
    private static final long TOLERANCE_MILLIS = 50;
    private static final int MAX_STRETCHES = 1_024;

    /** The HLC was at most this far ahead of the monotonic clock while it was up to {@code untilMillis}. */
    private record Stretch(long offsetMillis, long untilMillis) {}

    private final Clock clock;
    private final LongSupplier hlcMillis;
    private final LongSupplier aheadMillis;

    /** Oldest first, with decreasing offsets. */
    private final ArrayDeque<Stretch> stretches = new ArrayDeque<>();

    public HlcAges(Clock clock, LongSupplier hlcMillis, LongSupplier aheadMillis) {
        this.clock = clock;
        this.hlcMillis = hlcMillis;
        this.aheadMillis = aheadMillis;
    }

    /** Call about as often as the ages are needed. */
    public void sample() {
        long millis = hlcMillis.getAsLong();
        long offset = millis - clock.nanos() / 1_000_000;
        if (stretches.isEmpty() && isAhead()) {
            // It may have stood still before this process started.
            stretches.add(new Stretch(offset + aheadMillis.getAsLong(), millis));
        }
        while (!stretches.isEmpty()
                && (stretches.getLast().offsetMillis() <= offset + TOLERANCE_MILLIS
                        || stretches.getLast().untilMillis() >= millis)) {
            offset = Math.max(offset, stretches.removeLast().offsetMillis());
        }
        stretches.add(new Stretch(offset, millis));
        if (stretches.size() > MAX_STRETCHES) {
            long oldest = stretches.removeFirst().offsetMillis();
            stretches.addFirst(new Stretch(oldest, stretches.removeFirst().untilMillis()));
        }
    }

    /** Whether the HLC is further ahead than a restart or a fast member explains. */
    public boolean isAhead() {
        return aheadMillis.getAsLong() > 2 * Limits.MAX_CLOCK_OFFSET_MILLIS;
    }

    /** The time since the HLC reached this value. */
    public long ageMillis(long pointMillis) {
        long now = hlcMillis.getAsLong();
        for (Stretch stretch : stretches) {
            if (stretch.untilMillis() >= pointMillis) {
                return Math.max(now, clock.nanos() / 1_000_000 + stretch.offsetMillis()) - pointMillis;
            }
        }
        return now - pointMillis;
    }
}
