package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.peer.PeerMessage;
import org.jspecify.annotations.Nullable;

/**
 * The peer requests and timers of one operation. They refer to it, and would keep its values in memory after it has
 * responded, until the slowest replica does. Confined to the operation's loop.
 */
final class Continuations {
    private @Nullable Request latest;
    private @Nullable Timer latestTimer;

    /** The writes and timers that have not run yet. */
    private int pending;

    private @Nullable MemoryLease values;

    /** @param write whether the result matters after the operation has ended, for hints and repair */
    PeerResponseListener track(PeerResponseListener listener, boolean write) {
        pending += write ? 1 : 0;
        latest = new Request(listener, write, latest);
        return latest;
    }

    Runnable track(Runnable timer) {
        pending++;
        latestTimer = new Timer(timer, latestTimer);
        return latestTimer;
    }

    /** With large values, detaches the unanswered queries, runs the timers early, and charges the values until the writes end. */
    void onOperationEnded(long valueBytes, Loop loop, MemoryBudget memory) {
        if (valueBytes <= Limits.FULL_READ_BYTES) {
            return;
        }
        for (Request request = latest; request != null; request = request.previous) {
            request.listener = request.write ? request.listener : null;
        }
        for (Timer timer = latestTimer; timer != null; timer = timer.previous) {
            loop.post(timer);
        }
        if (pending > 0) {
            values = memory.account(MemoryUse.PEER_OUTPUT).newLease();
            values.charge(valueBytes);
        }
    }

    private void onRun() {
        if (--pending == 0 && values != null) {
            values.close();
        }
    }

    private final class Request implements PeerResponseListener {
        private final boolean write;
        private final @Nullable Request previous;
        private @Nullable PeerResponseListener listener;

        Request(PeerResponseListener listener, boolean write, @Nullable Request previous) {
            this.listener = listener;
            this.write = write;
            this.previous = previous;
        }

        @Override
        public void onResponse(PeerMessage response) {
            if (listener != null) {
                listener.onResponse(response);
            }
            end();
        }

        @Override
        public void onFailure(PeerFailure why) {
            if (listener != null) {
                listener.onFailure(why);
            }
            end();
        }

        private void end() {
            listener = null;
            if (write) {
                onRun();
            }
        }
    }

    private final class Timer implements Runnable {
        private final @Nullable Timer previous;
        private @Nullable Runnable task;

        Timer(Runnable task, @Nullable Timer previous) {
            this.task = task;
            this.previous = previous;
        }

        @Override
        public void run() {
            Runnable due = task;
            task = null;
            if (due != null) {
                due.run();
                onRun();
            }
        }
    }
}
