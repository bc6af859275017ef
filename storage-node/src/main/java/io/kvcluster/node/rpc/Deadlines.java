package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Clock;
import java.util.concurrent.TimeUnit;

/** Converts client timeouts to command deadlines, in nanoseconds on the monotonic clock. */
public final class Deadlines {
    private static final long DEFAULT_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(Limits.DEFAULT_DEADLINE_MILLIS);
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(Limits.MAX_DEADLINE_MILLIS);
    private static final long MAX_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Clock clock;

    public Deadlines(Clock clock) {
        this.clock = clock;
    }

    /** Returns the deadline for a request without a timeout. */
    public long defaultDeadline() {
        return clock.nanos() + DEFAULT_TIMEOUT_NANOS;
    }

    /**
     * Returns the deadline for a client with the given time left. It reserves 10%, at most 50 ms, for the response, so
     * that the client receives the actual outcome before its own timeout fires.
     */
    public long fromTimeout(long timeoutNanos) {
        long left = Math.clamp(timeoutNanos, 0, MAX_TIMEOUT_NANOS);
        return clock.nanos() + left - Math.min(left / 10, MAX_MARGIN_NANOS);
    }

    /** Returns the time until the deadline; negative if it has passed. */
    public long remainingNanos(long deadlineNanos) {
        return deadlineNanos - clock.nanos();
    }
}
