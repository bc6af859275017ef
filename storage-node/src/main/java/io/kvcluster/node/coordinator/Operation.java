package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerResponseListener;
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
    final ReplicaSet replicaSet;
    final JointQuorum quorums;
    final ConsistencyLevel level;
    final Key key;
    private final Loop.Timer deadline;

    private final Continuations continuations = new Continuations();
    private boolean finished;
    /** Null while running, and if another operation continues the command. */
    private @Nullable Outcome outcome;
    /** A replica has a newer ring, so missing responses do not fail the operation before its deadline. */
    private boolean awaitsRing;

    Operation(Execution execution, ReplicaSet replicaSet) {
        this.execution = execution;
        this.replicaSet = replicaSet;
        this.level = execution.level();
        this.quorums = replicaSet.quorums(level);
        this.key = execution.command().key();
        long left = execution.deadlineNanos() - replicaSet.node().clock().nanos();
        this.deadline = replicaSet.loop().schedule(Math.max(0, left), this::onDeadline);
    }

    // --- completion

    final boolean isFinished() {
        return finished;
    }

    final @Nullable Outcome outcome() {
        return outcome;
    }

    /** Does nothing if the operation is already complete. */
    void finish(Outcome result) {
        if (finished) {
            return;
        }
        outcome = result;
        close();
        if (result instanceof Outcome.NotApplied refused && refused.reason() == Reason.NOT_ENOUGH_REPLICAS) {
            quorumFailed();
        }
        execution.complete(result);
    }

    private void close() {
        finished = true;
        deadline.cancel();
        stop();
        continuations.onOperationEnded(
                valueBytes(), replicaSet.loop(), replicaSet.node().memory());
    }

    /** The size of the values that the operation refers to. */
    long valueBytes() {
        return execution.command() instanceof Command.Put put ? put.value().length : 0;
    }

    /** Stops sending requests to replicas. */
    abstract void stop();

    private void onDeadline() {
        if (!finished) {
            expire();
        }
    }

    /** Completes the operation at its deadline. */
    abstract void expire();

    final void quorumFailed() {
        replicaSet.node().events().quorumFailed(execution.kind());
    }

    /** Restarts the command on the Raft leader. Allowed only if nothing that was sent can still take effect. */
    final void redirectToLeader() {
        if (!finished) {
            close();
            execution.restartOnLeader(replicaSet.ring());
        }
    }

    /**
     * Lets another replica coordinate the command. The error stands if none can, and for a command that is bound to this
     * node. Allowed only if nothing that was sent can still take effect.
     *
     * <p><b>Must</b>: a forwarded command is not passed on, or it could circle. Its sender tries the next replica.
     */
    final void passOn(Outcome.NotApplied error) {
        if (execution.command().request().forwarded()
                || level == ConsistencyLevel.LOCAL
                || execution.recordRead() != null) {
            finish(error);
        } else if (!finished) {
            close();
            new Forward(execution, replicaSet.ring(), replicaSet.node()).startAfter(error);
        }
    }

    /**
     * Too few replicas are up for the level. That does not matter for a key that the Raft group owns, which needs only a
     * majority. If one of them only lacks a link to this node, another replica may reach enough.
     */
    final void refuseUnlessOwned(Outcome.NotApplied tooFewReplicas) {
        RecordMeta meta = replicaSet.local().stateMachine().visibleMeta(key);
        if (meta != null && meta.ownership() == KeyOwnership.OWNED && !execution.isOwned()) {
            redirectToLeader();
        } else if (replicaSet.isAnyRelayed()) {
            passOn(tooFewReplicas);
        } else {
            finish(tooFewReplicas);
        }
    }

    // --- ring changes

    /**
     * Restarts the command if a newer ring has changed the partition. Returns true if this operation is complete or was
     * replaced.
     */
    final boolean restartIfRingChanged() {
        if (finished) {
            return true;
        }
        ReplicaSet newer = isRestartable() ? replicaSet.underNewerRing() : null;
        if (newer == null) {
            return false;
        }
        close();
        restart(newer);
        return true;
    }

    /** False while the operation is in a state that a successor could not resume. */
    boolean isRestartable() {
        return true;
    }

    /** Restarts the command. This operation must not have sent any write. */
    void restart(ReplicaSet newer) {
        if (newer.coordinates()) {
            execution.serve(newer.ring());
        } else {
            execution.complete(ReplicaSet.ringChanged());
        }
    }

    static boolean isStale(Refusal why) {
        return why == Refusal.WRONG_EPOCH || why == Refusal.NOT_A_REPLICA;
    }

    /** Polls for the newer ring with which a replica refused a request. */
    final void awaitRing() {
        if (!awaitsRing) {
            awaitsRing = true;
            pollRing();
        }
    }

    private void pollRing() {
        if (!restartIfRingChanged()) {
            after(replicaSet.node().settings().retryAfterNanos(), this::pollRing);
        }
    }

    final boolean awaitsRing() {
        return awaitsRing;
    }

    // --- helpers for subclasses

    final void after(long nanos, Runnable task) {
        replicaSet.loop().schedule(nanos, continuations.track(task));
    }

    /** Sends a request to a remote replica. The listener is called by the deadline. */
    final void sendToReplica(int replica, PeerMessage.Builder message, PeerResponseListener listener) {
        replicaSet
                .node()
                .peers()
                .sendRequest(
                        replicaSet.storeId(replica),
                        message,
                        replicaSet.loop(),
                        execution.deadlineNanos(),
                        continuations.track(listener, message.hasWriteRequest()));
    }
}
