package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Transfers the leaderships of one core loop during a graceful shutdown. Confined to that loop. */
final class ShutdownTransfer {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A transfer that has not completed is retried with the next successor. An earlier retry could split the vote. */
    private static final int RETRY_TICKS = 5;

    private final Clock clock;
    private final Supplier<Stream<RaftReplica>> groups;

    private final List<Runnable> waiting = new ArrayList<>();

    private long deadlineNanos;
    private long lastTick;
    private long attemptTick;
    private boolean requestSinceLastTick;

    ShutdownTransfer(Clock clock, Supplier<Stream<RaftReplica>> groups) {
        this.clock = clock;
        this.groups = groups;
    }

    /** @param whenDone runs when all transferable leaderships are transferred and all proposals are decided */
    void start(Runnable whenDone) {
        waiting.add(whenDone);
        deadlineNanos = clock.nanos() + TIMEOUT_NANOS;
        if (waiting.size() == 1) {
            attempt();
        }
    }

    private void attempt() {
        attemptTick = lastTick;
        groups.get().forEach(RaftReplica::transferLeadership);
    }

    /** A client operation was routed to this node, so some coordinator still considers it the leader. */
    void requestArrived() {
        requestSinceLastTick = true;
    }

    void tick(long ticks) {
        lastTick = ticks;
        if (waiting.isEmpty()) {
            return;
        }
        boolean busy = requestSinceLastTick || groups.get().anyMatch(RaftReplica::isBusy);
        requestSinceLastTick = false;
        if (!busy || clock.nanos() >= deadlineNanos) {
            List<Runnable> done = List.copyOf(waiting);
            waiting.clear();
            done.forEach(Runnable::run);
        } else if (ticks - attemptTick > RETRY_TICKS) {
            attempt();
        }
    }
}
