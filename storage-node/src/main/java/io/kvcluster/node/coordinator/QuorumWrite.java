package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.replica.ClientWrite;
import io.kvcluster.node.replica.CoordinatedWriteListener;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.wire.Levels;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.WriteRequest;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One leaderless write: query versions, assign a timestamp, replicate, acknowledge. The write gets at most one dot,
 * regardless of retries. A failure before the timestamp is assigned is NotApplied; afterwards, a deadline without W
 * acknowledgements is Unknown.
 *
 * <p>If a newer ring changes the partition, the write continues under that ring: from the start if it has no timestamp
 * yet, otherwise with the same record and a new count of acknowledgements.
 */
final class QuorumWrite extends Operation implements CoordinatedWriteListener {
    private final ClientWrite write;
    /** Null at levels without a version query. */
    private @Nullable VersionQuery versions;

    private boolean assigningVersion;
    private @Nullable KeyRecord versioned;
    private ByteString encoded = ByteString.EMPTY;

    /** Bit mask of the replicas on which the record is durable. */
    private int acknowledged;
    /** Bit mask of the replicas that refused because the key is fenced or Raft-owned. */
    private int fencedReplicas;

    /** Bit mask of the replicas that refused the record for lack of space. Peers are retried, because space may return. */
    private int fullReplicas;

    private boolean queriedLeader;
    /** The record was resent, so it has existed for longer than one round trip. */
    private boolean resent;
    /** The acknowledgements that count toward the level. */
    private final JointQuorum.Tally acknowledgements;
    /** The local write failed, but other replicas may hold the record. */
    private boolean failedLocally;
    /** The total number of failed sends, for the backoff. */
    private int failedSends;

    QuorumWrite(Execution execution, ReplicaSet replication, ClientWrite write) {
        super(execution, replication);
        this.write = write;
        this.acknowledgements = new JointQuorum.Tally(replication);
    }

    void start() {
        Quorum quorum = quorums.queried();
        if (!isQuorum(replicaSet.liveWriters())
                || (quorum.versionQuery() && replicaSet.liveReaders() < quorum.versionQueryQuorum())) {
            int needed =
                    quorum.versionQuery() ? Math.max(quorum.writes(), quorum.versionQueryQuorum()) : quorum.writes();
            refuseUnlessOwned(
                    replicaSet.notEnoughReplicas(needed, "acknowledge a write at level " + Levels.name(level)));
        } else if (write.value() != null && lacksSpace(replicaSet.fullPeers())) {
            refuseUnlessOwned(new Outcome.NotApplied(Reason.DISK_FULL, true, describeFull(replicaSet.fullPeers())));
        } else if (quorum.versionQuery()
                && !(execution.command() instanceof Command.Delete delete && delete.listed())) {
            versions = new VersionQuery(this);
            versions.start();
        } else {
            writeLocally(write);
        }
    }

    // --- 1. query versions, assign the timestamp, and append locally

    /** False once the write may have a dot or is complete. */
    boolean isUnversioned() {
        return !assigningVersion && !isFinished();
    }

    void onVersionsQueried(Context found) {
        writeLocally(write.withQueriedVersions(found));
    }

    private void writeLocally(ClientWrite clientWrite) {
        assigningVersion = true;
        replicaSet.local().coordinateWrite(key, clientWrite, replicaSet.ring().epoch(), this);
    }

    @Override
    public boolean isAbandoned() {
        return isFinished();
    }

    @Override
    public void versionAssigned(KeyRecord record, byte[] bytes) {
        versioned = record;
        encoded = UnsafeByteOperations.unsafeWrap(bytes);
        for (int replica = 0; replica < replicaSet.replicas().size(); replica++) {
            if (replica != replicaSet.self()) {
                send(replica);
            }
        }
    }

    @Override
    public void durable() {
        onAcknowledged(replicaSet.self());
    }

    @Override
    public void refused(Refusal why) {
        if (versioned == null) {
            assigningVersion = false;
            if (why == Refusal.OWNED) {
                redirectToLeader();
                return;
            }
            if (canOthersWriteInstead(why)) {
                passOn(notApplied(why));
            } else if (!isStale(why) || !restartIfRingChanged()) {
                finish(notApplied(why));
            }
            return;
        }
        // The other replicas may still form a quorum. This replica then needs repair.
        failedLocally = true;
        if (isStale(why)) {
            awaitRing();
        } else if (level == ConsistencyLevel.LOCAL) {
            finish(unknownAfterLocalFailure(notApplied(why)));
        } else if (why == Refusal.DISK_FULL) {
            fullReplicas |= 1 << replicaSet.self();
        }
    }

    /** Whether only this replica has the obstacle, and the level can do without it. Passing on would spread an overload. */
    private boolean canOthersWriteInstead(Refusal why) {
        return (why == Refusal.DISK_FULL || why == Refusal.CANNOT_SAY || why == Refusal.RECOVERING)
                && isQuorum(replicaSet.otherWritersExcept(write.value() == null ? 0 : replicaSet.fullPeers()));
    }

    // --- 2. send the record to the other replicas, retrying until the operation completes

    private void send(int replica) {
        replicaSet.trace().requested(replicaSet.name(replica), OperationTrace.Step.WRITE);
        PeerMessage.Builder message = replicaSet
                .message()
                .setWriteRequest(WriteRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                        .setRecord(encoded));
        sendToReplica(replica, message, new PeerResponseListener() {
            @Override
            public void onResponse(PeerMessage response) {
                onAcknowledged(replica);
            }

            @Override
            public void onFailure(PeerFailure why) {
                if (why == PeerFailure.OWNED) {
                    onFenced(replica);
                } else {
                    if (why == PeerFailure.DISK_FULL) {
                        fullReplicas |= 1 << replica;
                    }
                    retryLater(replica);
                }
            }
        });
    }

    /** Whether the live replicas form a quorum only together with the full ones in the bit mask. */
    private boolean lacksSpace(int full) {
        return full != 0
                && !isQuorum(replicaSet.liveWritersExcept(full & ~acknowledged))
                && isQuorum(replicaSet.liveWriters());
    }

    private String describeFull(int full) {
        return IntStream.range(0, replicaSet.replicas().size())
                .filter(replica -> (full & ~acknowledged & 1 << replica) != 0)
                .mapToObj(replicaSet::name)
                .collect(Collectors.joining(
                        ", ",
                        "too few replicas have disk space for a write at level " + Levels.name(level) + " (full: ",
                        "); delete keys or increase spec.storage.size"));
    }

    /**
     * The replica was fenced before this write arrived. The write may have reached another replica in time and be part
     * of the promotion, so only the Raft leader can determine its outcome.
     */
    private void onFenced(int replica) {
        fencedReplicas |= 1 << replica;
        if (isFinished()) {
            hintIfFenced(replica);
        }
        queryLeaderIfBlocked();
    }

    /** A replica that is down cannot be expected to complete the quorum in place of a fenced one. */
    private void queryLeaderIfBlocked() {
        JointQuorum.Tally possible = new JointQuorum.Tally(replicaSet);
        for (int each = 0; each < replicaSet.replicas().size(); each++) {
            if ((fencedReplicas & 1 << each) == 0 && (hasAcknowledged(each) || replicaSet.isUp(each))) {
                possible.add(each);
            }
        }
        if (fencedReplicas != 0 && !isQuorum(possible) && !queriedLeader) {
            queriedLeader = true;
            execution.readFromLeader(this::resolveAfterPromotion);
        }
    }

    /**
     * Determines the outcome from the context of the Raft-owned record (ADR 27).
     *
     * <p><b>Must</b>: only the write's exact dot proves that the promotion included it. This store covers the dot with
     * any later write, also with one that it makes as the leader after a promotion that missed this write.
     *
     * <p><b>Must</b>: a write is retried through Raft only if no client can have read it. A missing dot does not prove
     * that, because a concurrent write with a later timestamp replaces the context too.
     */
    private void resolveAfterPromotion(Outcome outcome) {
        KeyRecord record = versioned;
        if (isFinished() || record == null) {
            return;
        }
        Dot dot = record.greatest().orElseThrow();
        if (!(outcome instanceof Outcome.Read read)
                || !(replicaSet.node().contexts().parse(key, read.contextToken())
                        instanceof Contexts.Parsed.Valid(Context known, Context _))) {
            finish(unknownAfterPromotion());
        } else if (known.highestOf(dot.actor()) == dot.hlc() || isHeldByMajority()) {
            finish(applied(record));
        } else if (known.covers(dot) || (mayHaveSpread() && known.greatestHlc() >= dot.hlc())) {
            resolveFromPromotion(record, read.promotion());
        } else {
            retryThroughRaft();
        }
    }

    /**
     * Later writes have changed the context, so only the promotion itself shows the outcome. If it adopted a later quorum write,
     * that one replaced this write, as it would have without a promotion.
     *
     * @param promotion null if the leader has changed since
     */
    private void resolveFromPromotion(KeyRecord record, Outcome.@Nullable Promotion promotion) {
        long timestamp = record.greatest().orElseThrow().hlc();
        if (promotion != null && promotion.adoptedHlc() >= timestamp) {
            finish(applied(record));
        } else if (promotion != null && promotion.horizonHlc() < timestamp) {
            retryThroughRaft();
        } else {
            finish(unknownAfterPromotion());
        }
    }

    private void retryThroughRaft() {
        execution.replaceRefusalWith(unknownAfterPromotion());
        redirectToLeader();
    }

    /** False if every other replica refused the first attempt, so that none can have accepted a write-back. */
    private boolean mayHaveSpread() {
        return resent
                || Integer.bitCount(fencedReplicas) < replicaSet.replicas().size() - 1;
    }

    /** A promotion fences a majority, so it has seen any write that a majority holds. */
    private boolean isHeldByMajority() {
        int held = 0;
        for (int replica = 0; replica < replicaSet.replicas().size(); replica++) {
            held += replicaSet.isSource(replica) && hasAcknowledged(replica) ? 1 : 0;
        }
        return held >= replicaSet.ring().majority(replicaSet.partition());
    }

    private static Outcome unknownAfterPromotion() {
        return new Outcome.Unknown(
                Reason.TIMEOUT,
                "the key was promoted to Raft, or had not been fully released; the write may have been applied");
    }

    private Outcome applied(KeyRecord record) {
        execution.onWritten(record);
        return new Outcome.Applied(
                record.greatest().orElseThrow().hlc(),
                replicaSet.node().contexts().token(key, record),
                replicaSet.servedBy(level, acknowledgements.all()));
    }

    /** Resends the same record, which is idempotent. After the operation completes, hints and repair take over. */
    private void retryLater(int replica) {
        resent = true;
        if (restartIfRingChanged()) {
            reportMissed(replica);
            return;
        }
        queryLeaderIfBlocked();
        long wait = ReplicaRound.backoffNanos(
                failedSends++ / replicaSet.replicas().size(), replicaSet.node().settings());
        after(wait, () -> {
            if (restartIfRingChanged()) {
                reportMissed(replica);
            } else if (!hasAcknowledged(replica)) {
                send(replica);
            }
        });
    }

    /**
     * Called once for each replica that never acknowledged, when its last attempt ends after the operation has
     * completed.
     */
    private void reportMissed(int replica) {
        KeyRecord record = versioned;
        Outcome outcome = outcome();
        if (hasAcknowledged(replica) || record == null || outcome == null) {
            return;
        }
        if (outcome instanceof Outcome.Applied) {
            replicaSet
                    .node()
                    .missed()
                    .storeHint(
                            replicaSet.partition(),
                            key,
                            encoded.toByteArray(),
                            record.greatestHlc(),
                            replicaSet.storeId(replica));
        } else {
            markDirty(replica);
        }
    }

    private void markDirty(int replica) {
        replicaSet.node().missed().markDirty(replicaSet.partition(), replicaSet.storeId(replica));
    }

    /** A repair session that ran before the record was durable here has found no difference. */
    private void markUnacknowledgedDirty() {
        for (int replica = 0; replica < replicaSet.replicas().size(); replica++) {
            if (!hasAcknowledged(replica)) {
                markDirty(replica);
            }
        }
    }

    // --- 3. count W acknowledgements

    private boolean hasAcknowledged(int replica) {
        return (acknowledged & 1 << replica) != 0;
    }

    private void onAcknowledged(int replica) {
        KeyRecord record = versioned;
        if (hasAcknowledged(replica) || record == null) {
            return;
        }
        acknowledged |= 1 << replica;
        if (isFinished()) {
            if (failedLocally) {
                markDirty(replica);
            } else if (replica == replicaSet.self() && outcome() instanceof Outcome.Unknown) {
                markUnacknowledgedDirty();
            }
            return;
        }
        if (level == ConsistencyLevel.LOCAL && replica != replicaSet.self()) {
            return; // level local requires this node's disk
        }
        replicaSet.trace().responded(replicaSet.name(replica));
        acknowledgements.add(replica);
        if (isQuorum(acknowledgements)) {
            finish(applied(record));
        }
    }

    /**
     * During a move, requires W among both the source and the target replicas. Level local needs only this node, in either set, because a replica is drained
     * before it is dropped.
     */
    private boolean isQuorum(JointQuorum.Tally tally) {
        return level == ConsistencyLevel.LOCAL ? tally.all() > 0 : quorums.isWriteQuorum(tally);
    }

    @Override
    long valueBytes() {
        return Math.max(super.valueBytes(), encoded.size());
    }

    // --- completion

    @Override
    void finish(Outcome outcome) {
        if (isFinished()) {
            return;
        }
        if (failedLocally) {
            for (int replica = 0; replica < replicaSet.replicas().size(); replica++) {
                if (hasAcknowledged(replica)) {
                    markDirty(replica);
                }
            }
        }

        super.finish(outcome);
        for (int replica = 0; replica < replicaSet.replicas().size(); replica++) {
            hintIfFenced(replica);
        }
    }

    /** A replica refuses quorum writes until it has collected the released tombstone of the key, so it needs a hint. */
    private void hintIfFenced(int replica) {
        if ((fencedReplicas & 1 << replica) != 0 && replica != replicaSet.self()) {
            reportMissed(replica);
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
        if (versioned != null) {
            quorumFailed();
            boolean full = lacksSpace(fullReplicas);
            String cause =
                    full ? describeFull(fullReplicas) : quorums.describeAcknowledgements(acknowledgements, level);
            finish(new Outcome.Unknown(
                    full ? Reason.DISK_FULL : Reason.TIMEOUT, cause + "; the write may have been applied"));
        } else if (assigningVersion) {
            finish(
                    new Outcome.Unknown(
                            Reason.TIMEOUT,
                            "the coordinator's disk write did not complete before the deadline; the write may have been applied"));
        } else {
            finish(replicaSet.notEnoughReplicas(
                    quorums.queried().versionQueryQuorum(), "respond to the version query before the deadline"));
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
                        "the disk of node " + replicaSet.node().name()
                                + " is full; delete keys or increase spec.storage.size");
            case OVERLOADED ->
                new Outcome.NotApplied(
                        Reason.OVERLOADED,
                        true,
                        "node " + replicaSet.node().name()
                                + " is overloaded: its write queue is full; retry with backoff");
            case CANNOT_SAY, RECOVERING ->
                new Outcome.NotApplied(
                        Reason.CANNOT_SAY, true, "node " + replicaSet.node().name() + " " + why.reason());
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
                        "the store of node " + replicaSet.node().name() + " failed");
        };
    }

    private static Outcome unknownAfterLocalFailure(Outcome.NotApplied here) {
        return new Outcome.Unknown(here.reason(), here.message() + "; other replicas may have the write");
    }

    // --- ring changes

    /** While the timestamp is being assigned, a successor could not know which record to write. */
    @Override
    boolean isRestartable() {
        return !assigningVersion || versioned != null;
    }

    @Override
    void restart(ReplicaSet newer) {
        KeyRecord record = versioned;
        if (record == null) {
            super.restart(newer);
        } else {
            new QuorumWrite(execution, newer, write).resume(record, encoded);
        }
    }

    /** Continues with the unchanged record from the operation under the previous ring. */
    private void resume(KeyRecord record, ByteString bytes) {
        assigningVersion = true;
        resent = true;
        versioned = record;
        encoded = bytes;
        for (int replica = 0; replica < replicaSet.replicas().size(); replica++) {
            if (replica == replicaSet.self()) {
                rewriteLocally(record, bytes);
            } else {
                send(replica);
            }
        }
    }

    private void rewriteLocally(KeyRecord record, ByteString bytes) {
        replicaSet
                .local()
                .write(
                        key,
                        record,
                        PeerValueDecoder.bytes(bytes),
                        replicaSet.ring().epoch(),
                        new WriteListener() {
                            @Override
                            public void durable() {
                                onAcknowledged(replicaSet.self());
                            }

                            @Override
                            public void refused(Refusal why) {
                                failedLocally = true;
                                if (why == Refusal.OWNED) {
                                    onFenced(replicaSet.self());
                                } else if (isStale(why)) {
                                    awaitRing();
                                }
                            }
                        });
    }
}
