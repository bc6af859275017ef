package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.wire.Levels;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One leaderless read. It queries R replicas and merges their records. At quorum and above, it makes the result durable
 * on {@link Quorum#durableWriteBackQuorum} replicas before returning, so that no later read is older. A replica that refuses does not
 * count.
 */
final class QuorumRead extends Operation implements ReplicaRound.Request {
    /**
     * One replica's response.
     *
     * @param ownership the key's ownership on that replica
     * @param record null if the key is absent or only the digest was returned
     */
    record ReplicaResponse(
            long digest, KeyOwnership ownership, @Nullable KeyRecord record) {
        /** Removes the fence, which is local to the replica. */
        static ReplicaResponse of(long digest, KeyOwnership ownership, @Nullable KeyRecord record) {
            return new ReplicaResponse(
                    digest,
                    ownership,
                    record != null && record.ownership() == KeyOwnership.FENCED
                            ? record.withOwnership(KeyOwnership.LEADERLESS)
                            : record);
        }

        boolean lacksValues() {
            return digest != 0 && record == null;
        }
    }

    private final Supplier<ConflictPolicy> policies;
    private final ReplicaRound round;
    private final @Nullable ReplicaResponse[] responses;

    /** The HLC time of the request. Every responding replica's HLC is past it. */
    private final long requestedMillis;

    /** The size of the values that have arrived. */
    private long valueBytes;

    /** Null until a replica responds with only a digest. */
    private @Nullable ValueFetch values;

    /** Set once R responses are merged. */
    private @Nullable WriteBack writeBack;

    /** The record to return once the write-back is complete. A resolver may still merge its siblings. */
    private @Nullable KeyRecord result;

    QuorumRead(Execution execution, ReplicaSet replication, Supplier<ConflictPolicy> policies) {
        super(execution, replication);
        this.policies = policies;
        this.responses = new ReplicaResponse[replication.replicas().size()];
        this.requestedMillis = Hlc.millis(replication.node().hlc().moment());
        this.round = new ReplicaRound(replication, this);
    }

    void start() {
        if (level == ConsistencyLevel.LOCAL) {
            read(replicaSet.self(), true);
        } else if (replicaSet.liveReaders() < quorums.queried().reads()) {
            failWithTooFewReplicas();
        } else {
            round.start(quorums.queried().reads());
        }
    }

    private void failWithTooFewReplicas() {
        refuseUnlessOwned(replicaSet.notEnoughReplicas(
                quorums.queried().reads(), "respond to a read at level " + Levels.name(level)));
    }

    // --- 1. query the replicas

    @Override
    public void sendTo(int replica) {
        read(replica, false);
    }

    /** @param full request the full record; otherwise large records are returned as digests */
    private void read(int replica, boolean full) {
        replicaSet.trace().requested(replicaSet.name(replica), OperationTrace.Step.READ);
        if (replica == replicaSet.self()) {
            readLocally(replica, full);
        } else {
            readRemotely(replica, full);
        }
    }

    private void readLocally(int replica, boolean full) {
        replicaSet.local().read(key, replicaSet.ring().epoch(), Integer.MAX_VALUE, new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                byte[] bytes = held.encoded();
                KeyRecord record = bytes == null ? null : replicaSet.local().decodeOrReportCorrupt(key, bytes);
                if (bytes != null && record == null) {
                    refused(Refusal.CANNOT_SAY);
                } else {
                    addResponse(
                            replica,
                            ReplicaResponse.of(held.digest(), replicaSet.local().ownership(key, held), record),
                            full);
                }
            }

            @Override
            public void refused(Refusal why) {
                QuorumRead.this.refused(replica, full, why);
            }
        });
    }

    private void readRemotely(int replica, boolean full) {
        PeerMessage.Builder message = replicaSet
                .message()
                .setReadRequest(ReadRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                        .setDigestOnly(!full)
                        .setKnown(full ? 0 : knownDigest()));
        sendToReplica(replica, message, new PeerResponseListener() {
            @Override
            public void onResponse(PeerMessage message) {
                ReplicaResponse response = decoded(replica, message.getReadAnswer());
                if (response == null || (full && response.lacksValues())) {
                    refused(replica, full, Refusal.CANNOT_SAY);
                } else {
                    addResponse(replica, response, full);
                }
            }

            @Override
            public void onFailure(PeerFailure why) {
                refused(replica, full, ReplicaSet.toRefusal(why));
            }
        });
    }

    /** The digest of a record that has already arrived, usually the local one; 0 for none. */
    private long knownDigest() {
        for (ReplicaResponse response : responses) {
            if (response != null && response.record() != null) {
                return response.digest();
            }
        }
        return 0;
    }

    /** Returns null if the record is malformed. */
    private @Nullable ReplicaResponse decoded(int replica, ReadAnswer read) {
        ByteString bytes = read.getRecord();
        try {
            KeyOwnership ownership = KeyOwnership.ofCode(read.getGeneration());
            if (ownership == null) {
                throw new MalformedMessageException(
                        "invalid read response: ownership " + read.getGeneration() + " is not known");
            }
            return ReplicaResponse.of(
                    read.getDigest(), ownership, bytes.isEmpty() ? null : PeerValueDecoder.record(bytes));
        } catch (MalformedMessageException bad) {
            replicaSet.unreadable(replica, bad);
            return null;
        }
    }

    private void addResponse(int replica, ReplicaResponse response, boolean full) {
        if (isFinished()) {
            return;
        }
        if (response.ownership().requiresLeader() && quorums.queried().overlaps()) {
            redirectToLeader(); // a committed write may be only in the Raft logs, which this read does not see
            return;
        }
        valueBytes += response.record() == null ? 0 : response.record().valueBytes();
        if (!execution.tryHold(valueBytes)) {
            finish(replicaSet.node().outOfMemory());
            return;
        }
        responses[replica] = response;
        if (values != null) {
            values.ended(replica);
        } else if (response.lacksValues()) {
            values = new ValueFetch(this, responses);
        }
        replicaSet.trace().responded(replicaSet.name(replica));
        if (!full || level == ConsistencyLevel.LOCAL) {
            round.onResponse();
        }
        evaluate();
    }

    private void refused(int replica, boolean full, Refusal why) {
        if (isFinished()) {
            return;
        }
        if (isStale(why)) {
            awaitRing();
            if (isFinished()) {
                return;
            }
        }
        if (level == ConsistencyLevel.LOCAL) {
            finish(
                    new Outcome.NotApplied(
                            Reason.CANNOT_SAY,
                            true,
                            "node " + replicaSet.node().name()
                                    + " cannot read this key now: its replica is overloaded, or is being repaired or reindexed"));
            return;
        }
        if (isMerged()) {
            return;
        }
        if (full) {
            withdraw(replica);
        } else {
            round.refused(replica);
        }
        if (!isMerged() && round.isHopeless() && !awaitsRing()) {
            failWithTooFewReplicas();
        }
    }

    // --- fetching values after a digest

    void fetch(int replica) {
        read(replica, true);
    }

    /** A value fetch is slow, so query another replica. */
    void fetchIsSlow() {
        round.addReplica();
        evaluate();
    }

    /** Discards a digest whose values could not be fetched. */
    private void withdraw(int replica) {
        responses[replica] = null;
        if (values != null) {
            values.ended(replica);
        }
        round.withdrawn(replica);
        evaluate(); // another replica may have the same values
    }

    // --- 2. merge

    /** Whether the result is determined, although it may not have been returned yet. */
    boolean isMerged() {
        return writeBack != null;
    }

    private void evaluate() {
        int reads = quorums.queried().reads();
        if (isMerged() || responseCount() < reads || (values != null && values.fetchMissing(reads))) {
            return;
        }
        KeyRecord merged = merged(policies.get());
        round.stop();
        long decidedMillis = Hlc.millis(replicaSet.node().hlc().moment());
        // A replica's HLC may not have passed an expiry that came after the request. The write-back advances it.
        boolean expiredMeanwhile = merged != null && merged.meta().expiredBy(decidedMillis) > requestedMillis;
        WriteBack found = new WriteBack(this, merged, decidedMillis);
        writeBack = found;
        int holders = expiredMeanwhile ? 0 : found.countUpToDate();
        if (merged != null && holders < responseCount()) {
            replicaSet.trace().merged(merged.siblings().size());
        }
        if (quorums.queried().writeBack()) {
            found.start();
        } else {
            onWriteBackComplete(found);
            found.repairInBackground();
        }
    }

    private @Nullable KeyRecord merged(ConflictPolicy policy) {
        RecordRead whole = execution.recordRead();
        KeyRecord merged = whole == null ? null : whole.included();
        long digest = merged == null ? 0 : merged.digest();
        for (ReplicaResponse response : responses) {
            if (response == null || response.record() == null || (merged != null && response.digest() == digest)) {
                continue;
            }
            merged = merged == null
                    ? response.record()
                    : policy.merge(merged, response.record()).record();
            digest = merged.digest();
        }
        return merged;
    }

    private int responseCount() {
        int present = 0;
        for (ReplicaResponse response : responses) {
            if (response != null) {
                present++;
            }
        }
        return present;
    }

    /** Null if the replica has not responded. */
    @Nullable ReplicaResponse response(int replica) {
        return responses[replica];
    }

    @Override
    long valueBytes() {
        return valueBytes;
    }

    // --- 3. respond

    /** Called when enough replicas hold the result. */
    void onWriteBackComplete(WriteBack found) {
        if (restartIfRingChanged()) {
            return; // the replicas of the newer ring are not known to hold the result
        }
        KeyRecord record = found.record();
        if (record == null || execution.recordRead() != null) {
            respond(found, record);
        } else if (result == null) {
            KeyRecord seen = policies.get().view(record);
            result = seen;
            replicaSet
                    .node()
                    .resolution()
                    .view(key, seen, found.decidedMillis(), replicaSet.loop(), one -> respond(found, one));
        }
    }

    private void respond(WriteBack found, @Nullable KeyRecord seen) {
        finish(execution.readOutcome(seen, found.decidedMillis(), replicaSet.servedBy(level, round.count())));
    }

    @Override
    void stop() {
        round.stop();
    }

    @Override
    void expire() {
        if (writeBack != null && result != null) {
            respond(writeBack, result); // do not wait for a resolver that is still running
            return;
        }
        quorumFailed();
        finish(new Outcome.Unknown(
                Reason.TIMEOUT,
                writeBack == null
                        ? round.count() + " of the " + quorums.queried().reads() + " responses required for level "
                                + Levels.name(level) + " arrived before the deadline"
                        : "the result could not be written back to "
                                + quorums.queried().durableWriteBackQuorum() + " replicas before the deadline"));
    }
}
