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
 * One write: question, stamp, send, acknowledge. It has at most one dot, whatever is retried. Until the stamp its end is
 * NotApplied; afterwards, without W acknowledgements by the deadline, Unknown. When a newer ring changes the partition it goes on
 * under that one: before the stamp from the beginning, afterwards with the same record, and acknowledgements count from zero.
 */
final class QuorumWrite extends Operation implements StampListener {
    private final ClientWrite write;
    /** Null at the levels that ask no version question. */
    private @Nullable VersionQuery versions;

    private boolean stamping;
    private @Nullable KeyRecord stamped;
    private ByteString encoded = ByteString.EMPTY;

    /** Replicas that hold the record durably: one bit each. */
    private int acknowledged;
    /** Replicas that left the key to the partition's group before the record came: one bit each. */
    private int tooLate;

    private boolean askedLeader;
    /** A replica did not take the record at once, or the ring changed: it is older than one way there and back. */
    private boolean repeated;
    /** Of those that acknowledged, the ones that count for the level. */
    private final Quorums.Tally acknowledgements;
    /** This store refused the record that it stamped; the others may hold it. */
    private boolean missedHere;
    /** Times that a replica did not take the record, over all of them. */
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
            refuseUnlessOwned(replication.notEnough(needed, "acknowledge a write at " + Levels.name(level)));
        } else if (asked.question()) {
            versions = new VersionQuery(this);
            versions.start();
        } else {
            stamp(write);
        }
    }

    // --- 1. the version question at the register levels, then the stamp; merge and append here, send to the others
    // ----

    /** False from the moment on that the write may have its dot, and when it is over. */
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
        // the others may still acknowledge; this store's copy is then one of the missing ones
        missedHere = true;
        if (isStale(why)) {
            awaitRing();
        } else if (level == ConsistencyLevel.LOCAL) {
            finish(onOthersAtMost(notApplied(why)));
        }
    }

    // --- 2. the record to the replicas, again and again while the operation lasts
    // --------------------------------------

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

    /** The partition's group takes the key over, and this write came too late there. Elsewhere it may have been in time, and be taken over too. */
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
     * What the group took over is all that it will ever know of the quorums' writes. Either this one was among them, or it never takes effect, and is
     * begun anew. A context that does not name it proves nothing when others had the time to see and to replace it: they may have known only the
     * replacement. A replacement has a later timestamp, so there was none if the whole context is older.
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

    /** Then a group that took the key over found it: it asked a majority, too. */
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
                "a write at level strong took the key over at the same moment; this one may have been applied before it");
    }

    private Outcome applied(KeyRecord record) {
        return new Outcome.Applied(
                record.greatest().orElseThrow().hlc(),
                replication.node().contexts().token(key, record),
                replication.servedBy(level, acknowledgements.all()));
    }

    /** The same stamped record again: a merge, so idempotent. Only while the operation lasts; afterwards it is repair's business. */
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

    /** Each replica that never acknowledged comes here once: its last question or its wait for the next ended after the operation. */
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

    // --- 3. acknowledge at W ---------------------------------------------------------------------------------------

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
            return; // what local promises is this disk
        }
        replication.trace().answered(replication.name(replica));
        acknowledgements.add(replica);
        if (enough(acknowledgements)) {
            finish(applied(record));
        }
    }

    /** Both sets' W; at local this disk alone, in whichever set it is: what it holds it gives away before it drops it. */
    private boolean enough(Quorums.Tally tally) {
        return level == ConsistencyLevel.LOCAL ? tally.all() > 0 : quorums.written(tally);
    }

    // --- its end ---------------------------------------------------------------------------------------------------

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
            finish(new Outcome.Unknown(
                    Reason.TIMEOUT, "the coordinator's disk did not answer in time; the write may have been applied"));
        } else {
            finish(replication.notEnough(quorums.asked().questioned(), "answer the version question in time"));
        }
    }

    private Outcome.NotApplied notApplied(Refusal why) {
        return switch (why) {
            case TOO_MANY_SIBLINGS ->
                new Outcome.NotApplied(
                        Reason.TOO_MANY_SIBLINGS,
                        false,
                        "the key has as many siblings as allowed: read it and write with the context of the answer");
            case BAD_CONTEXT ->
                new Outcome.NotApplied(
                        Reason.INVALID_CONTEXT, false, "the context names versions that this cluster never gave");
            case DISK_FULL ->
                new Outcome.NotApplied(
                        Reason.DISK_FULL,
                        true,
                        "the disk of node " + replication.node().name()
                                + " is full; delete keys or increase spec.storage.size");
            case OVERLOADED ->
                new Outcome.NotApplied(
                        Reason.OVERLOADED, true, "node " + replication.node().name() + " has too much to write");
            case CANNOT_SAY, RECOVERING ->
                new Outcome.NotApplied(
                        Reason.CANNOT_SAY, true, "node " + replication.node().name() + " " + why.reason());
            case WRONG_EPOCH, NOT_A_REPLICA ->
                new Outcome.NotApplied(Reason.WRONG_EPOCH, true, "the ring changed while the write was prepared");
            case BELOW_WATERMARK ->
                new Outcome.NotApplied(Reason.CLOCK_SKEW, true, "the clock of this node is behind what it promised");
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

    // --- a newer ring ----------------------------------------------------------------------------------------------

    /** Between the request for a dot and the dot there is no saying what a second operation would write. */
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

    /** Goes on with the record that was stamped under an older ring, as it is. */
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
