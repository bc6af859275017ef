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
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.wire.Levels;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One read: ask R replicas, merge what differs, and at the register levels let {@link Quorum#keepers} replicas durably hold the
 * answer before it is given, so that no later read is older. A replica that cannot say counts towards nothing.
 */
final class QuorumRead extends Operation implements ReplicaRound.Question {
    /**
     * The answer of one replica.
     *
     * @param generation who decides on the key there, as in {@link KeyRecord}
     * @param record null when it holds nothing, or only the digest came
     */
    record Copy(long digest, int generation, @Nullable KeyRecord record) {
        /** A fence is the replica's own: what it holds is what quorums wrote. */
        static Copy of(long digest, int generation, @Nullable KeyRecord record) {
            return new Copy(
                    digest,
                    generation,
                    record != null && record.generation() == KeyRecord.FENCED ? record.of(0) : record);
        }

        boolean lacksValues() {
            return digest != 0 && record == null;
        }
    }

    private final Supplier<ConflictPolicy> policies;
    private final ReplicaRound round;
    private final @Nullable Copy[] copies;

    /** Every replica that answers has an HLC past this. */
    private final long askedMillis;

    /** Null until a replica answers with a digest alone. */
    private @Nullable ValueFetch values;

    /** Set once R replicas have answered and their answers are merged. */
    private @Nullable WriteBack answer;

    /** The record that is to be answered, once it is durable enough; a resolver may make one value of it. */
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
                replication.notEnough(quorums.asked().reads(), "answer a read at level " + Levels.name(level)));
    }

    // --- 1. ask ----------------------------------------------------------------------------------------------------

    @Override
    public void ask(int replica) {
        ask(replica, false);
    }

    /** @param whole the record whatever its size; else large ones come as digests */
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
                    arrived(replica, Copy.of(held.digest(), replication.local().generation(key, held), record), whole);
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

    /** The digest of a record that is here already, usually this node's own; 0 when there is none. */
    private long known() {
        for (Copy copy : copies) {
            if (copy != null && copy.record() != null) {
                return copy.digest();
            }
        }
        return 0;
    }

    /** Null when it cannot be read. */
    private @Nullable Copy decoded(int replica, ReadAnswer read) {
        ByteString bytes = read.getRecord();
        try {
            return Copy.of(read.getDigest(), read.getGeneration(), bytes.isEmpty() ? null : Received.record(bytes));
        } catch (UnreadableException bad) {
            replication.unreadable(replica, bad);
            return null;
        }
    }

    private void arrived(int replica, Copy copy, boolean whole) {
        if (isOver()) {
            return;
        }
        if (KeyRecord.isOfGroup(copy.generation()) && replication.node().rule().leavesToGroup(quorums.asked())) {
            leaveToGroup(); // a majority has what the group decided in its logs, and not yet where reads look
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
            finish(new Outcome.NotApplied(
                    Reason.CANNOT_SAY,
                    true,
                    "node " + replication.node().name() + " cannot say what it holds for this key"));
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

    // --- for the fetch of values that came as digests

    void fetch(int replica) {
        ask(replica, true);
    }

    /** The values of one replica take long. */
    void fetchIsSlow() {
        round.oneMore();
        evaluate();
    }

    /** Its digest is of no use without the values. */
    private void withdraw(int replica) {
        copies[replica] = null;
        if (values != null) {
            values.ended(replica);
        }
        round.withdrawn(replica);
        evaluate(); // another may have the same values
    }

    // --- 2. merge --------------------------------------------------------------------------------------------------

    /** Its answer is known, if not given. */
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
        // what expired after the question was sent, an HLC there may not have passed: the write-back moves it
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

    /** Null when the replica gave no answer. */
    @Nullable Copy copy(int replica) {
        return copies[replica];
    }

    // --- 3. answer -------------------------------------------------------------------------------------------------

    /** Enough replicas hold it. */
    void answered(WriteBack found) {
        if (renewed()) {
            return; // the answer is not one that the newer ring's replicas are known to hold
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
            give(answer, shown); // a resolver is still at work, and is not waited for
            return;
        }
        quorumFailed();
        finish(new Outcome.Unknown(
                Reason.TIMEOUT,
                answer == null
                        ? round.count() + " of the " + quorums.asked().reads() + " answers that " + Levels.name(level)
                                + " needs came in time"
                        : "the answer could not be made durable on "
                                + quorums.asked().keepers() + " replicas in time"));
    }
}
