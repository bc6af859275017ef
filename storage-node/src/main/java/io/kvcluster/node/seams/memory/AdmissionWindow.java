package io.kvcluster.node.seams.memory;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Admits fewer large values at once while the event loops run late. Without spare CPU time, more of them add no throughput,
 * but delay heartbeats and small requests.
 */
public final class AdmissionWindow {
    static final long MIN_BYTES = 1 << 20;

    private static final long FIRST_LIMIT_BYTES = 8 << 20;

    /** A window that has grown beyond this is lifted. */
    private static final long MAX_BYTES = 32 << 20;

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The window doubles in about 1.7 seconds, so rarer delays, such as garbage collections, do not keep it small. */
    private static final int GROWTH_DIVISOR = 24;

    private final Clock clock;
    private final Runnable onGrowth;
    private final AtomicBoolean late = new AtomicBoolean();
    private volatile long bytes = Long.MAX_VALUE;

    AdmissionWindow(Clock clock, Runnable onGrowth) {
        this.clock = clock;
        this.onGrowth = onGrowth;
    }

    /** Starts measuring how late the timers of these loops run. Call once. */
    public void follow(List<Loop> loops) {
        loops.forEach(loop -> loop.post(() -> measure(loop, loop.equals(loops.getFirst()))));
    }

    /** A queue whose running work holds this much admits no more. */
    long bytes() {
        return bytes;
    }

    private void measure(Loop loop, boolean adjusts) {
        long dueNanos = clock.nanos() + INTERVAL_NANOS;
        loop.schedule(INTERVAL_NANOS, () -> {
            if (clock.nanos() - dueNanos > LATE_NANOS) {
                late.set(true);
            }
            if (adjusts) {
                adjust();
            }
            measure(loop, adjusts);
        });
    }

    private void adjust() {
        long before = bytes;
        if (late.getAndSet(false)) {
            bytes = Math.clamp(before / 2, MIN_BYTES, FIRST_LIMIT_BYTES);
        } else if (before != Long.MAX_VALUE) {
            bytes = before > MAX_BYTES ? Long.MAX_VALUE : before + before / GROWTH_DIVISOR;
            onGrowth.run();
        }
    }
}
