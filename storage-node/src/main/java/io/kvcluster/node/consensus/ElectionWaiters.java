package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds the requests that reach a candidate until its election ends, so that they need no retry. Each request is already
 * charged to the memory budget. Confined to the partition's loop.
 */
final class ElectionWaiters {
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A forwarded write that is still held at its deadline would have an unknown outcome instead of a refusal. */
    private static final long MIN_REMAINING_NANOS = 4 * MAX_WAIT_NANOS;

    private final Loop loop;
    private final Clock clock;
    private final List<Runnable> waiting = new ArrayList<>();
    private Loop.@Nullable Timer timeout;

    ElectionWaiters(Loop loop, Clock clock) {
        this.loop = loop;
        this.clock = clock;
    }

    /** Returns false if the deadline is too near. Otherwise the retry runs later, whether or not there is a leader. */
    boolean tryAdd(long deadlineNanos, Runnable retry) {
        if (deadlineNanos - clock.nanos() < MIN_REMAINING_NANOS) {
            return false;
        }
        if (waiting.isEmpty()) {
            timeout = loop.schedule(MAX_WAIT_NANOS, this::release);
        }
        waiting.add(retry);
        return true;
    }

    /** Runs the retries after the current task. */
    void release() {
        if (timeout != null) {
            timeout.cancel();
            timeout = null;
            List<Runnable> retries = List.copyOf(waiting);
            waiting.clear();
            loop.post(() -> retries.forEach(Runnable::run));
        }
    }
}
