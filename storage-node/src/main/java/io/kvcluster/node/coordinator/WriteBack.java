package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.WriteRequest;
import org.jspecify.annotations.Nullable;

/**
 * Writes a read's result back to stale replicas. At quorum and above this precedes the response: it contacts as few
 * replicas as needed, one more for each failure, and all if one is slow. At weaker levels, stale replicas are repaired
 * after the response.
 */
final class WriteBack {
    private final QuorumRead read;
    private final Replication replication;
    private final Quorums quorums;
    private final @Nullable KeyRecord record;
    private final long digest;
    private final long decidedMillis;
    private final int replicas;

    /** Bit mask of the replicas that durably hold the result. */
    private int holders;
    /** Bit mask of the replicas contacted in the current round. Only one round runs at a time. */
    private int tried;
    /** Bit mask of the replicas to retry in the next round. */
    private int failed;

    private boolean roundDue;
    private int rounds;
    private final Quorums.Tally held;
    private final Quorums.Tally outstanding;

    /**
     * @param decidedMillis the HLC time at which expiry was evaluated; fixed, because a later evaluation could differ
     */
    WriteBack(QuorumRead read, @Nullable KeyRecord record, long decidedMillis) {
        this.read = read;
        this.replication = read.replication;
        this.quorums = read.quorums;
        this.record = record;
        this.digest = record == null ? 0 : record.digest();
        this.decidedMillis = decidedMillis;
        this.replicas = replication.replicas().size();
        this.held = new Quorums.Tally(replication);
        this.outstanding = new Quorums.Tally(replication);
    }

    /** Null if the key is absent. */
    @Nullable KeyRecord record() {
        return record;
    }

    long decidedMillis() {
        return decidedMillis;
    }

    /** Counts the replicas that returned exactly the merged record. */
    int countHolders() {
        for (int replica = 0; replica < replicas; replica++) {
            if (!differed(replica)) {
                holds(replica);
            }
        }
        return held.all();
    }

    private boolean differed(int replica) {
        QuorumRead.Copy copy = read.copy(replica);
        return copy == null || copy.digest() != digest;
    }

    private void holds(int replica) {
        if ((holders & 1 << replica) == 0) {
            holders |= 1 << replica;
            held.add(replica);
        }
    }

    // --- before the response

    void start() {
        send();
        if (!read.isOver()) {
            read.after(replication.node().settings().hedgeAfter(), this::sendToAll);
        }
    }

    private void send() {
        KeyRecord lacking = record;
        if (lacking == null || quorums.held(held)) {
            read.answered(this);
            return;
        }
        byte[] encoded = RecordCodec.encode(lacking);
        sendAsNeeded(lacking, encoded, true);
        sendAsNeeded(lacking, encoded, false);
        if (quorums.lacks(held, outstanding) && !roundDue) {
            // All replicas were tried. Retry the failed ones until the deadline.
            roundDue = true;
            read.after(ReplicaRound.waitBefore(rounds++, replication.node().settings()), this::nextRound);
        }
    }

    /** @param answeredBefore send only to replicas that responded to the read, which are preferred */
    private void sendAsNeeded(KeyRecord lacking, byte[] encoded, boolean answeredBefore) {
        for (int replica = 0; replica < replicas; replica++) {
            if (((holders | tried) & 1 << replica) == 0
                    && (!answeredBefore || read.copy(replica) != null)
                    && quorums.lacks(held, outstanding, replication, replica)) {
                send(replica, lacking, encoded);
            }
        }
    }

    private void nextRound() {
        roundDue = false;
        if (!read.renewed()) {
            tried &= ~failed;
            failed = 0;
            send();
        }
    }

    /** Hedges a slow write-back by sending to all remaining replicas. */
    private void sendToAll() {
        KeyRecord lacking = record;
        if (read.isOver() || lacking == null || quorums.held(held)) {
            return;
        }
        byte[] encoded = RecordCodec.encode(lacking);
        boolean others = false;
        for (int replica = 0; replica < replicas; replica++) {
            if (((holders | tried) & 1 << replica) == 0) {
                others = true;
                send(replica, lacking, encoded);
            }
        }
        if (others) {
            replication.trace().hedged();
        }
    }

    // --- after the response

    /** Repairs stale replicas in the background. */
    void repairBehind() {
        KeyRecord lacking = record;
        if (lacking == null || held.all() == replicas) {
            return;
        }
        byte[] encoded = null;
        for (int replica = 0; replica < replicas; replica++) {
            if (read.copy(replica) != null && (holders & 1 << replica) == 0) {
                encoded = encoded == null ? RecordCodec.encode(lacking) : encoded;
                send(replica, lacking, encoded);
            }
        }
    }

    // --- one replica

    private void send(int replica, KeyRecord lacking, byte[] encoded) {
        tried |= 1 << replica;
        outstanding.add(replica);
        replication.trace().asked(replication.name(replica), OperationTrace.Step.WRITE_BACK);
        if (replica == replication.self()) {
            writeHere(replica, lacking, encoded);
        } else {
            writeThere(replica, encoded);
        }
    }

    private void writeHere(int replica, KeyRecord lacking, byte[] encoded) {
        replication
                .local()
                .writeBack(read.key, lacking, encoded, replication.ring().epoch(), true, new WriteListener() {
                    @Override
                    public void durable() {
                        written(replica);
                    }

                    @Override
                    public void refused(Refusal why) {
                        notWritten(replica, why == Refusal.OWNED);
                    }
                });
    }

    private void writeThere(int replica, byte[] encoded) {
        PeerMessage.Builder message = replication
                .message()
                .setWriteRequest(WriteRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(read.key.bytes()))
                        .setRecord(UnsafeByteOperations.unsafeWrap(encoded))
                        .setWriteBack(true)
                        .setOfRead(true));
        read.askPeer(replica, message, new AnswerListener() {
            @Override
            public void answered(PeerMessage message) {
                written(replica);
            }

            @Override
            public void failed(PeerFailure why) {
                notWritten(replica, why == PeerFailure.OWNED);
            }
        });
    }

    private void written(int replica) {
        outstanding.remove(replica);
        holds(replica);
        if (differed(replica)) {
            replication.node().events().readRepaired(1);
            replication.trace().repaired(replication.name(replica));
        }
        if (!read.isOver() && quorums.held(held)) {
            read.answered(this);
        }
    }

    /** @param owned the replica refused because the key is fenced or Raft-owned */
    private void notWritten(int replica, boolean owned) {
        outstanding.remove(replica);
        if (owned && quorums.asked().writeBack()) {
            read.leaveToGroup();
            return;
        }
        failed |= 1 << replica;
        if (quorums.asked().writeBack() && !read.renewed()) {
            send();
        }
    }
}
