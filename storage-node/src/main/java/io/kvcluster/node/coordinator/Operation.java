package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.peer.PeerMessage;
import org.jspecify.annotations.Nullable;

/**
 * A command served over several replicas under one ring, as reads and writes have it in common: it has a deadline, ends once, and when a
 * newer ring changes the partition meanwhile, another operation goes on with the command. On the partition's loop.
 */
abstract class Operation {
    final Execution execution;
    final Replication replication;
    final Quorums quorums;
    final ConsistencyLevel level;
    final Key key;
    private final Loop.Timer deadline;

    private boolean over;
    /** Null while it is not over, and when another operation went on with the command. */
    private @Nullable Outcome outcome;
    /** A replica has a newer ring: then too few answers are no reason to give up before the deadline. */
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

    // --- its end

    final boolean isOver() {
        return over;
    }

    final @Nullable Outcome outcome() {
        return outcome;
    }

    /** Does nothing when it is over. */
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

    /** It is over: no replica is asked any more. */
    abstract void stop();

    private void deadlineCame() {
        if (!over) {
            expire();
        }
    }

    /** The deadline has come: it ends now, with what is known. */
    abstract void expire();

    final void quorumFailed() {
        replication.node().events().quorumFailed(execution.kind());
    }

    /** A replica leaves the key to its partition's group. Only while nothing that was sent may still take effect. */
    final void leaveToGroup() {
        if (!over) {
            leave();
            execution.serveByGroup(replication.ring());
        }
    }

    /** Too few replicas are up for the level. That does not matter for a key that the Raft group owns, which needs only a majority. */
    final void refuseUnlessOwned(Outcome tooFewReplicas) {
        RecordMeta meta = replication.local().group().shown(key);
        if (meta != null && meta.generation() == KeyRecord.OWNED && !execution.isOwned()) {
            leaveToGroup();
        } else {
            finish(tooFewReplicas);
        }
    }

    // --- a newer ring

    /** True when it is over, perhaps because this call found a newer ring under which another operation went on. */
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

    /** False while it is not known what a second operation would have to know of this one. */
    boolean isRenewable() {
        return true;
    }

    /** Goes on with the command, after this operation asked no replica to change anything. */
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

    /** A replica refused because it has a newer ring: that ring comes here too. */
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

    // --- for the steps of both

    final void after(long nanos, Runnable task) {
        replication.loop().after(nanos, task);
    }

    /** Asks another node's replica; the answer comes by the deadline. */
    final void askPeer(int replica, PeerMessage.Builder message, AnswerListener listener) {
        replication
                .node()
                .peers()
                .ask(replication.storeId(replica), message, replication.loop(), execution.deadlineNanos(), listener);
    }
}
