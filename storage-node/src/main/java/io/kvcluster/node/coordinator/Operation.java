package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.peer.PeerMessage;
import org.jspecify.annotations.Nullable;

/**
 * The common part of quorum reads and writes under one ring. An operation has a deadline and completes once. If a newer
 * ring changes the partition, a new operation continues the command. Confined to the partition's loop.
 */
abstract class Operation {
    final Execution execution;
    final Replication replication;
    final Quorums quorums;
    final ConsistencyLevel level;
    final Key key;
    private final Loop.Timer deadline;

    private boolean over;
    /** Null while running, and if another operation continues the command. */
    private @Nullable Outcome outcome;
    /** A replica has a newer ring, so missing responses do not fail the operation before its deadline. */
    private boolean awaitsRing;

    Operation(Execution execution, Replication replication) {
        this.execution = execution;
        this.replication = replication;
        this.level = execution.level();
        this.quorums = replication.quorums(level);
        this.key = execution.command().key();
        long left = execution.deadlineNanos() - replication.node().clock().nanos();
        this.deadline = replication.loop().after(Math.max(0, left), this::deadlineCame);
    }

    // --- completion

    final boolean isOver() {
        return over;
    }

    final @Nullable Outcome outcome() {
        return outcome;
    }

    /** Does nothing if the operation is already complete. */
    void finish(Outcome with) {
        if (over) {
            return;
        }
        outcome = with;
        leave();
        if (with instanceof Outcome.NotApplied refused && refused.reason() == Reason.NOT_ENOUGH_REPLICAS) {
            quorumFailed();
        }
        execution.end(with);
    }

    private void leave() {
        over = true;
        deadline.cancel();
        stop();
    }

    /** Stops sending requests to replicas. */
    abstract void stop();

    private void deadlineCame() {
        if (!over) {
            expire();
        }
    }

    /** Completes the operation at its deadline. */
    abstract void expire();

    final void quorumFailed() {
        replication.node().events().quorumFailed(execution.kind());
    }

    /** Restarts the command on the Raft leader. Allowed only if nothing that was sent can still take effect. */
    final void leaveToGroup() {
        if (!over) {
            leave();
            execution.serveByGroup(replication.ring());
        }
    }

    /** Too few replicas are up for the level. That does not matter for a key that the Raft group owns, which needs only a majority. */
    final void refuseUnlessOwned(Outcome tooFewReplicas) {
        RecordMeta meta = replication.local().group().shown(key);
        if (meta != null && meta.ownership() == KeyOwnership.OWNED && !execution.isOwned()) {
            leaveToGroup();
        } else {
            finish(tooFewReplicas);
        }
    }

    // --- ring changes

    /**
     * Restarts the command if a newer ring has changed the partition. Returns true if this operation is complete or was
     * replaced.
     */
    final boolean renewed() {
        if (over) {
            return true;
        }
        Replication newer = isRenewable() ? replication.renewed() : null;
        if (newer == null) {
            return false;
        }
        leave();
        renew(newer);
        return true;
    }

    /** False while the operation is in a state that a successor could not resume. */
    boolean isRenewable() {
        return true;
    }

    /** Restarts the command. This operation must not have sent any write. */
    void renew(Replication newer) {
        if (newer.coordinates()) {
            execution.serve(newer.ring());
        } else {
            execution.end(Replication.ringChanged());
        }
    }

    static boolean isStale(Refusal why) {
        return why == Refusal.WRONG_EPOCH || why == Refusal.NOT_A_REPLICA;
    }

    /** Polls for the newer ring with which a replica refused a request. */
    final void awaitRing() {
        if (!awaitsRing) {
            awaitsRing = true;
            lookForRing();
        }
    }

    private void lookForRing() {
        if (!renewed()) {
            after(replication.node().settings().retryAfter(), this::lookForRing);
        }
    }

    final boolean awaitsRing() {
        return awaitsRing;
    }

    // --- helpers for subclasses

    final void after(long nanos, Runnable task) {
        replication.loop().after(nanos, task);
    }

    /** Sends a request to a remote replica. The listener is called by the deadline. */
    final void askPeer(int replica, PeerMessage.Builder message, AnswerListener listener) {
        replication
                .node()
                .peers()
                .ask(replication.storeId(replica), message, replication.loop(), execution.deadlineNanos(), listener);
    }
}
