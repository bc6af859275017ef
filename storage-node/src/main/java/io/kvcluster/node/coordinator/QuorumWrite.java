package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.Received;
import io.kvcluster.node.replica.ClientWrite;
import io.kvcluster.node.replica.StampListener;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.wire.Levels;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.WriteRequest;
import org.jspecify.annotations.Nullable;

/**
 * One leaderless write: query versions, assign a timestamp, replicate, acknowledge. The write gets at most one dot,
 * regardless of retries. A failure before the timestamp is assigned is NotApplied; afterwards, a deadline without W
 * acknowledgements is Unknown.
 *
 * <p>If a newer ring changes the partition, the write continues under that ring: from the start if it has no timestamp
 * yet, otherwise with the same record and a new count of acknowledgements.
 */
final class QuorumWrite extends Operation implements StampListener {
    private final ClientWrite write;
    /** Null at levels without a version query. */
    private @Nullable VersionQuery versions;

    private boolean stamping;
    private @Nullable KeyRecord stamped;
    private ByteString encoded = ByteString.EMPTY;

    /** Bit mask of the replicas on which the record is durable. */
    private int acknowledged;
    /** Bit mask of the replicas that refused because the key is fenced or Raft-owned. */
    private int tooLate;

    private boolean askedLeader;
    /** The record was resent, so it has existed for longer than one round trip. */
    private boolean repeated;
    /** The acknowledgements that count toward the level. */
    private final Quorums.Tally acknowledgements;
    /** The local write failed, but other replicas may hold the record. */
    private boolean missedHere;
    /** The total number of failed sends, for the backoff. */
    private int notTaken;

    QuorumWrite(Execution execution, Replication replication, ClientWrite write) {
        super(execution, replication);
        this.write = write;
        this.acknowledgements = new Quorums.Tally(replication);
    }

    void start() {
        Quorum asked = quorums.asked();
        if (!enough(replication.upForWrites()) || (asked.question() && replication.up() < asked.questioned())) {
            int needed = asked.question() ? Math.max(asked.writes(), asked.questioned()) : asked.writes();
            refuseUnlessOwned(replication.notEnough(needed, "acknowledge a write at level " + Levels.name(level)));
        } else if (asked.question()) {
            versions = new VersionQuery(this);
            versions.start();
        } else {
            stamp(write);
        }
    }

    // --- 1. query versions, assign the timestamp, and append locally

    /** False once the write may have a dot or is complete. */
    boolean isBeforeStamp() {
        return !stamping && !isOver();
    }

    void stampAbove(Context found) {
        stamp(write.above(found));
    }

    private void stamp(ClientWrite above) {
        stamping = true;
        replication.local().stamp(key, above, replication.ring().epoch(), this);
    }

    @Override
    public void stamped(KeyRecord record, byte[] bytes) {
        stamped = record;
        encoded = UnsafeByteOperations.unsafeWrap(bytes);
        for (int replica = 0; replica < replication.replicas().size(); replica++) {
            if (replica != replication.self()) {
                send(replica);
            }
        }
    }

    @Override
    public void durable() {
        acknowledged(replication.self());
    }

    @Override
    public void refused(Refusal why) {
        if (stamped == null) {
            stamping = false;
            if (why == Refusal.OWNED) {
                leaveToGroup();
                return;
            }
            if (!isStale(why) || !renewed()) {
                finish(notApplied(why));
            }
            return;
        }
        // The other replicas may still form a quorum. This replica then needs repair.
        missedHere = true;
        if (isStale(why)) {
            awaitRing();
        } else if (level == ConsistencyLevel.LOCAL) {
            finish(onOthersAtMost(notApplied(why)));
        }
    }

    // --- 2. send the record to the other replicas, retrying until the operation completes

    private void send(int replica) {
        replication.trace().asked(replication.name(replica), OperationTrace.Step.WRITE);
        PeerMessage.Builder message = replication
                .message()
                .setWriteRequest(WriteRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                        .setRecord(encoded));
        askPeer(replica, message, new AnswerListener() {
            @Override
            public void answered(PeerMessage answer) {
                acknowledged(replica);
            }

            @Override
            public void failed(PeerFailure why) {
                if (why == PeerFailure.OWNED) {
                    ownedAt(replica);
                } else {
                    sendLater(replica);
                }
            }
        });
    }

    /**
     * The replica was fenced before this write arrived. The write may have reached another replica in time and be part
     * of the promotion, so only the Raft leader can determine its outcome.
     */
    private void ownedAt(int replica) {
        tooLate |= 1 << replica;
        if (isOver()) {
            hintIfTooLate(replica);
        }
        Quorums.Tally possible = new Quorums.Tally(replication);
        for (int each = 0; each < replication.replicas().size(); each++) {
            if ((tooLate & 1 << each) == 0) {
                possible.add(each);
            }
        }
        if (!enough(possible) && !askedLeader) {
            askedLeader = true;
            if (replication.node().rule().doubtsFencedWrites()) {
                execution.askLeader(this::takenOver);
            } else {
                finish(notApplied(Refusal.OWNED));
            }
        }
    }

    /**
     * Determines the outcome from the promoted record, which is all that the group will ever know of quorum writes. If
     * its context covers this write, the write was applied. Otherwise the write never takes effect and is retried
     * through Raft, unless another client had time to read and replace it. A replacement has a later timestamp, so
     * there was none if the whole context is older.
     */
    private void takenOver(Outcome outcome) {
        KeyRecord record = stamped;
        if (isOver() || record == null) {
            return;
        }
        Dot dot = record.greatest().orElseThrow();
        if (!(outcome instanceof Outcome.Read read)
                || !(replication.node().contexts().given(key, read.contextToken())
                        instanceof Contexts.Given.Valid(Context known, Context _))) {
            finish(perhapsTakenOver());
        } else if (known.covers(dot) || isHeldByMajority()) {
            finish(applied(record));
        } else if (repeated && known.greatestHlc() >= dot.hlc()) {
            finish(perhapsTakenOver());
        } else {
            leaveToGroup();
        }
    }

    /** A promotion fences a majority, so it has seen any write that a majority holds. */
    private boolean isHeldByMajority() {
        int held = 0;
        for (int replica = 0; replica < replication.replicas().size(); replica++) {
            held += replication.isOld(replica) && hasAcknowledged(replica) ? 1 : 0;
        }
        return held >= replication.ring().majority(replication.partition());
    }

    private static Outcome perhapsTakenOver() {
        return new Outcome.Unknown(
                Reason.TIMEOUT,
                "a concurrent strong write promoted the key to Raft; this write may have been applied before it");
    }

    private Outcome applied(KeyRecord record) {
        return new Outcome.Applied(
                record.greatest().orElseThrow().hlc(),
                replication.node().contexts().token(key, record),
                replication.servedBy(level, acknowledgements.all()));
    }

    /** Resends the same record, which is idempotent. After the operation completes, hints and repair take over. */
    private void sendLater(int replica) {
        repeated = true;
        if (renewed()) {
            missed(replica);
            return;
        }
        long wait = ReplicaRound.waitBefore(
                notTaken++ / replication.replicas().size(), replication.node().settings());
        after(wait, () -> {
            if (renewed()) {
                missed(replica);
            } else if (!hasAcknowledged(replica)) {
                send(replica);
            }
        });
    }

    /**
     * Called once for each replica that never acknowledged, when its last attempt ends after the operation has
     * completed.
     */
    private void missed(int replica) {
        KeyRecord record = stamped;
        Outcome outcome = outcome();
        if (hasAcknowledged(replica) || record == null || outcome == null) {
            return;
        }
        if (outcome instanceof Outcome.Applied) {
            replication
                    .node()
                    .missed()
                    .missed(
                            replication.partition(),
                            key,
                            encoded.toByteArray(),
                            record.greatestHlc(),
                            replication.storeId(replica));
        } else {
            differs(replica);
        }
    }

    private void differs(int replica) {
        replication.node().missed().differs(replication.partition(), replication.storeId(replica));
    }

    // --- 3. count W acknowledgements

    private boolean hasAcknowledged(int replica) {
        return (acknowledged & 1 << replica) != 0;
    }

    private void acknowledged(int replica) {
        KeyRecord record = stamped;
        if (hasAcknowledged(replica) || record == null) {
            return;
        }
        acknowledged |= 1 << replica;
        if (isOver()) {
            if (missedHere) {
                differs(replica);
            }
            return;
        }
        if (level == ConsistencyLevel.LOCAL && replica != replication.self()) {
            return; // level local requires this node's disk
        }
        replication.trace().answered(replication.name(replica));
        acknowledgements.add(replica);
        if (enough(acknowledgements)) {
            finish(applied(record));
        }
    }

    /**
     * Requires W in both replica sets. Level local needs only this node, in either set, because a replica is drained
     * before it is dropped.
     */
    private boolean enough(Quorums.Tally tally) {
        return level == ConsistencyLevel.LOCAL ? tally.all() > 0 : quorums.written(tally);
    }

    // --- completion

    @Override
    void finish(Outcome outcome) {
        if (isOver()) {
            return;
        }
        if (missedHere) {
            for (int replica = 0; replica < replication.replicas().size(); replica++) {
                if (hasAcknowledged(replica)) {
                    differs(replica);
                }
            }
        }

        super.finish(outcome);
        for (int replica = 0; replica < replication.replicas().size(); replica++) {
            hintIfTooLate(replica);
        }
    }

    /** A replica that has not collected a released key yet refuses a write that the others accept. For this store, see {@link #missedHere}. */
    private void hintIfTooLate(int replica) {
        if ((tooLate & 1 << replica) != 0 && replica != replication.self()) {
            missed(replica);
        }
    }

    @Override
    void stop() {
        if (versions != null) {
            versions.stop();
        }
    }

    @Override
    void expire() {
        if (stamped != null) {
            quorumFailed();
            finish(new Outcome.Unknown(
                    Reason.TIMEOUT, quorums.written(acknowledgements, level) + "; the write may have been applied"));
        } else if (stamping) {
            finish(
                    new Outcome.Unknown(
                            Reason.TIMEOUT,
                            "the coordinator's disk write did not complete before the deadline; the write may have been applied"));
        } else {
            finish(replication.notEnough(
                    quorums.asked().questioned(), "respond to the version query before the deadline"));
        }
    }

    private Outcome.NotApplied notApplied(Refusal why) {
        return switch (why) {
            case TOO_MANY_SIBLINGS ->
                new Outcome.NotApplied(
                        Reason.TOO_MANY_SIBLINGS,
                        false,
                        "the key has reached the sibling limit; read it, then write with the returned context");
            case BAD_CONTEXT ->
                new Outcome.NotApplied(
                        Reason.INVALID_CONTEXT, false, "the context contains versions that this cluster never issued");
            case DISK_FULL ->
                new Outcome.NotApplied(
                        Reason.DISK_FULL,
                        true,
                        "the disk of node " + replication.node().name()
                                + " is full; delete keys or increase spec.storage.size");
            case OVERLOADED ->
                new Outcome.NotApplied(
                        Reason.OVERLOADED,
                        true,
                        "node " + replication.node().name()
                                + " is overloaded: its write queue is full; retry with backoff");
            case CANNOT_SAY, RECOVERING ->
                new Outcome.NotApplied(
                        Reason.CANNOT_SAY, true, "node " + replication.node().name() + " " + why.reason());
            case WRONG_EPOCH, NOT_A_REPLICA ->
                new Outcome.NotApplied(Reason.WRONG_EPOCH, true, "the ring changed while the write was prepared");
            case BELOW_WATERMARK ->
                new Outcome.NotApplied(
                        Reason.CLOCK_SKEW,
                        true,
                        "this node's clock is behind the repair watermark; check the time synchronization of its host");
            case TOO_LARGE, FAILED, OWNED ->
                new Outcome.NotApplied(
                        Reason.STORE_FAILED,
                        true,
                        "the store of node " + replication.node().name() + " failed");
        };
    }

    private static Outcome onOthersAtMost(Outcome.NotApplied here) {
        return new Outcome.Unknown(here.reason(), here.message() + "; other replicas may have the write");
    }

    // --- ring changes

    /** While the timestamp is being assigned, a successor could not know which record to write. */
    @Override
    boolean isRenewable() {
        return !stamping || stamped != null;
    }

    @Override
    void renew(Replication newer) {
        KeyRecord record = stamped;
        if (record == null) {
            super.renew(newer);
        } else {
            new QuorumWrite(execution, newer, write).resume(record, encoded);
        }
    }

    /** Continues with the unchanged record from the operation under the previous ring. */
    private void resume(KeyRecord record, ByteString bytes) {
        stamping = true;
        repeated = true;
        stamped = record;
        encoded = bytes;
        for (int replica = 0; replica < replication.replicas().size(); replica++) {
            if (replica == replication.self()) {
                writeHere(record, bytes);
            } else {
                send(replica);
            }
        }
    }

    private void writeHere(KeyRecord record, ByteString bytes) {
        replication
                .local()
                .write(key, record, Received.bytes(bytes), replication.ring().epoch(), new WriteListener() {
                    @Override
                    public void durable() {
                        acknowledged(replication.self());
                    }

                    @Override
                    public void refused(Refusal why) {
                        missedHere = true;
                        if (why == Refusal.OWNED) {
                            ownedAt(replication.self());
                        } else if (isStale(why)) {
                            awaitRing();
                        }
                    }
                });
    }
}
