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
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.Held;
import io.kvcluster.node.replica.ReadListener;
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
 * on {@link Quorum#keepers} replicas before returning, so that no later read is older. A replica that refuses does not
 * count.
 */
final class QuorumRead extends Operation implements ReplicaRound.Question {
    /**
     * One replica's response.
     *
     * @param ownership the key's ownership on that replica
     * @param record null if the key is absent or only the digest was returned
     */
    record Copy(
            long digest, KeyOwnership ownership, @Nullable KeyRecord record) {
        /** Removes the fence, which is local to the replica. */
        static Copy of(long digest, KeyOwnership ownership, @Nullable KeyRecord record) {
            return new Copy(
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
    private final @Nullable Copy[] copies;

    /** The HLC time of the request. Every responding replica's HLC is past it. */
    private final long askedMillis;

    /** Null until a replica responds with only a digest. */
    private @Nullable ValueFetch values;

    /** Set once R responses are merged. */
    private @Nullable WriteBack answer;

    /** The record to return once the write-back is complete. A resolver may still merge its siblings. */
    private @Nullable KeyRecord shown;

    QuorumRead(Execution execution, Replication replication, Supplier<ConflictPolicy> policies) {
        super(execution, replication);
        this.policies = policies;
        this.copies = new Copy[replication.replicas().size()];
        this.askedMillis = Hlc.millis(replication.node().hlc().moment());
        this.round = new ReplicaRound(replication, this);
    }

    void start() {
        if (level == ConsistencyLevel.LOCAL) {
            ask(replication.self(), true);
        } else if (replication.up() < quorums.asked().reads()) {
            notEnough();
        } else {
            round.need(quorums.asked().reads());
        }
    }

    private void notEnough() {
        refuseUnlessOwned(
                replication.notEnough(quorums.asked().reads(), "respond to a read at level " + Levels.name(level)));
    }

    // --- 1. query the replicas

    @Override
    public void ask(int replica) {
        ask(replica, false);
    }

    /** @param whole request the full record; otherwise large records are returned as digests */
    private void ask(int replica, boolean whole) {
        replication.trace().asked(replication.name(replica), OperationTrace.Step.READ);
        if (replica == replication.self()) {
            readHere(replica, whole);
        } else {
            readThere(replica, whole);
        }
    }

    private void readHere(int replica, boolean whole) {
        replication.local().read(key, replication.ring().epoch(), Integer.MAX_VALUE, new ReadListener() {
            @Override
            public void held(Held held) {
                byte[] bytes = held.encoded();
                KeyRecord record = bytes == null ? null : replication.local().decoded(key, bytes);
                if (bytes != null && record == null) {
                    refused(Refusal.CANNOT_SAY);
                } else {
                    arrived(replica, Copy.of(held.digest(), replication.local().ownership(key, held), record), whole);
                }
            }

            @Override
            public void refused(Refusal why) {
                QuorumRead.this.refused(replica, whole, why);
            }
        });
    }

    private void readThere(int replica, boolean whole) {
        PeerMessage.Builder message = replication
                .message()
                .setReadRequest(ReadRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                        .setDigestOnly(!whole)
                        .setKnown(whole ? 0 : known()));
        askPeer(replica, message, new AnswerListener() {
            @Override
            public void answered(PeerMessage message) {
                Copy copy = decoded(replica, message.getReadAnswer());
                if (copy == null || (whole && copy.lacksValues())) {
                    refused(replica, whole, Refusal.CANNOT_SAY);
                } else {
                    arrived(replica, copy, whole);
                }
            }

            @Override
            public void failed(PeerFailure why) {
                refused(replica, whole, Replication.toRefusal(why));
            }
        });
    }

    /** The digest of a record that has already arrived, usually the local one; 0 for none. */
    private long known() {
        for (Copy copy : copies) {
            if (copy != null && copy.record() != null) {
                return copy.digest();
            }
        }
        return 0;
    }

    /** Returns null if the record is malformed. */
    private @Nullable Copy decoded(int replica, ReadAnswer read) {
        ByteString bytes = read.getRecord();
        try {
            KeyOwnership ownership = KeyOwnership.ofCode(read.getGeneration());
            if (ownership == null) {
                throw new UnreadableException(
                        "invalid read response: ownership " + read.getGeneration() + " is not known");
            }
            return Copy.of(read.getDigest(), ownership, bytes.isEmpty() ? null : Received.record(bytes));
        } catch (UnreadableException bad) {
            replication.unreadable(replica, bad);
            return null;
        }
    }

    private void arrived(int replica, Copy copy, boolean whole) {
        if (isOver()) {
            return;
        }
        if (copy.ownership().requiresLeader() && replication.node().rule().leavesToGroup(quorums.asked())) {
            leaveToGroup(); // a committed write may be only in the Raft logs, which this read does not see
            return;
        }
        copies[replica] = copy;
        if (values != null) {
            values.ended(replica);
        } else if (copy.lacksValues()) {
            values = new ValueFetch(this, copies);
        }
        replication.trace().answered(replication.name(replica));
        if (!whole || level == ConsistencyLevel.LOCAL) {
            round.answered();
        }
        evaluate();
    }

    private void refused(int replica, boolean whole, Refusal why) {
        if (isOver()) {
            return;
        }
        if (isStale(why)) {
            awaitRing();
            if (isOver()) {
                return;
            }
        }
        if (level == ConsistencyLevel.LOCAL) {
            finish(
                    new Outcome.NotApplied(
                            Reason.CANNOT_SAY,
                            true,
                            "node " + replication.node().name()
                                    + " cannot read this key now: its replica is overloaded, or is being repaired or reindexed"));
            return;
        }
        if (isMerged()) {
            return;
        }
        if (whole) {
            withdraw(replica);
        } else {
            round.refused(replica);
        }
        if (!isMerged() && round.hopeless() && !awaitsRing()) {
            notEnough();
        }
    }

    // --- fetching values after a digest

    void fetch(int replica) {
        ask(replica, true);
    }

    /** A value fetch is slow, so query another replica. */
    void fetchIsSlow() {
        round.oneMore();
        evaluate();
    }

    /** Discards a digest whose values could not be fetched. */
    private void withdraw(int replica) {
        copies[replica] = null;
        if (values != null) {
            values.ended(replica);
        }
        round.withdrawn(replica);
        evaluate(); // another replica may have the same values
    }

    // --- 2. merge

    /** Whether the result is determined, although it may not have been returned yet. */
    boolean isMerged() {
        return answer != null;
    }

    private void evaluate() {
        int reads = quorums.asked().reads();
        if (isMerged() || present() < reads || (values != null && values.isLacking(reads))) {
            return;
        }
        KeyRecord merged = merged(policies.get());
        round.stop();
        long decidedMillis = Hlc.millis(replication.node().hlc().moment());
        // A replica's HLC may not have passed an expiry that came after the request. The write-back advances it.
        boolean expiredMeanwhile = merged != null && merged.meta().expiredBy(decidedMillis) > askedMillis;
        WriteBack found = new WriteBack(this, merged, decidedMillis);
        answer = found;
        int holders = expiredMeanwhile ? 0 : found.countHolders();
        if (merged != null && holders < present()) {
            replication.trace().merged(merged.siblings().size());
        }
        if (quorums.asked().writeBack()) {
            found.start();
        } else {
            answered(found);
            found.repairBehind();
        }
    }

    private @Nullable KeyRecord merged(ConflictPolicy policy) {
        KeyRecord merged = null;
        long digest = 0;
        for (Copy copy : copies) {
            if (copy == null || copy.record() == null || (merged != null && copy.digest() == digest)) {
                continue;
            }
            merged = merged == null
                    ? copy.record()
                    : policy.merge(merged, copy.record()).record();
            digest = merged.digest();
        }
        return merged;
    }

    private int present() {
        int present = 0;
        for (Copy copy : copies) {
            if (copy != null) {
                present++;
            }
        }
        return present;
    }

    /** Null if the replica has not responded. */
    @Nullable Copy copy(int replica) {
        return copies[replica];
    }

    // --- 3. respond

    /** Called when enough replicas hold the result. */
    void answered(WriteBack found) {
        if (renewed()) {
            return; // the replicas of the newer ring are not known to hold the result
        }
        KeyRecord record = found.record();
        if (record == null) {
            give(found, null);
        } else if (shown == null) {
            KeyRecord seen = policies.get().view(record);
            shown = seen;
            replication
                    .node()
                    .resolution()
                    .view(key, seen, found.decidedMillis(), replication.loop(), one -> give(found, one));
        }
    }

    private void give(WriteBack found, @Nullable KeyRecord seen) {
        finish(replication
                .node()
                .contexts()
                .read(key, seen, found.decidedMillis(), replication.servedBy(level, round.count())));
    }

    @Override
    void stop() {
        round.stop();
    }

    @Override
    void expire() {
        if (answer != null && shown != null) {
            give(answer, shown); // do not wait for a resolver that is still running
            return;
        }
        quorumFailed();
        finish(new Outcome.Unknown(
                Reason.TIMEOUT,
                answer == null
                        ? round.count() + " of the " + quorums.asked().reads() + " responses required for level "
                                + Levels.name(level) + " arrived before the deadline"
                        : "the result could not be written back to "
                                + quorums.asked().keepers() + " replicas before the deadline"));
    }
}
