package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Transfers the leaderships of one core loop during a graceful shutdown. Confined to that loop. */
final class ShutdownTransfer {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A transfer that has not completed is retried with the next successor. An earlier retry could split the vote. */
    private static final int RETRY_TICKS = 5;

    private final Clock clock;
    private final Runnable transfer;
    private final BooleanSupplier isBusy;

    private final List<Runnable> waiting = new ArrayList<>();

    private long deadlineNanos;
    private long lastTick;
    private long attemptTick;
    private boolean requestSinceLastTick;

    ShutdownTransfer(Clock clock, Runnable transfer, BooleanSupplier isBusy) {
        this.clock = clock;
        this.transfer = transfer;
        this.isBusy = isBusy;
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
        transfer.run();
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
        boolean busy = requestSinceLastTick || isBusy.getAsBoolean();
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
