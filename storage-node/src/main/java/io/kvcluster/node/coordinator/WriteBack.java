package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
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
    private final ReplicaSet replication;
    private final JointQuorum quorums;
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
    private final JointQuorum.Tally held;
    private final JointQuorum.Tally outstanding;

    /**
     * @param decidedMillis the HLC time at which expiry was evaluated; fixed, because a later evaluation could differ
     */
    WriteBack(QuorumRead read, @Nullable KeyRecord record, long decidedMillis) {
        this.read = read;
        this.replication = read.replicaSet;
        this.quorums = read.quorums;
        this.record = record;
        this.digest = record == null ? 0 : record.digest();
        this.decidedMillis = decidedMillis;
        this.replicas = replication.replicas().size();
        this.held = new JointQuorum.Tally(replication);
        this.outstanding = new JointQuorum.Tally(replication);
    }

    /** Null if the key is absent. */
    @Nullable KeyRecord record() {
        return record;
    }

    long decidedMillis() {
        return decidedMillis;
    }

    /** Counts the replicas that returned exactly the merged record. */
    int countUpToDate() {
        for (int replica = 0; replica < replicas; replica++) {
            if (!differed(replica)) {
                holds(replica);
            }
        }
        return held.all();
    }

    private boolean differed(int replica) {
        QuorumRead.ReplicaResponse copy = read.response(replica);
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
        if (!read.isFinished()) {
            long minimum = replication.node().settings().hedgeAfterNanos();
            read.after(replication.slowAfterNanos(tried, minimum), this::sendToAll);
        }
    }

    private void send() {
        KeyRecord merged = record;
        if (merged == null || quorums.isWriteBackQuorum(held)) {
            read.onWriteBackComplete(this);
            return;
        }
        byte[] encoded = RecordCodec.encode(merged);
        sendAsNeeded(merged, encoded, true);
        sendAsNeeded(merged, encoded, false);
        if (quorums.needsWriteBack(held, outstanding) && !roundDue) {
            // All replicas were tried. Retry the failed ones until the deadline.
            roundDue = true;
            read.after(ReplicaRound.backoffNanos(rounds++, replication.node().settings()), this::nextRound);
        }
    }

    /** @param respondersOnly send only to replicas that responded to the read, which are preferred */
    private void sendAsNeeded(KeyRecord merged, byte[] encoded, boolean respondersOnly) {
        int remaining = ((1 << replicas) - 1) & ~(holders | tried);
        while (remaining != 0) {
            int replica = replication.preferred(remaining, 0);
            remaining &= ~(1 << replica);
            if (((holders | tried) & 1 << replica) == 0
                    && (!respondersOnly || read.response(replica) != null)
                    && quorums.needsWriteBack(held, outstanding, replication, replica)) {
                send(replica, merged, encoded);
            }
        }
    }

    private void nextRound() {
        roundDue = false;
        if (!read.restartIfRingChanged()) {
            tried &= ~failed;
            failed = 0;
            send();
        }
    }

    /** Hedges a slow write-back by sending to all remaining replicas. */
    private void sendToAll() {
        KeyRecord merged = record;
        if (read.isFinished() || merged == null || quorums.isWriteBackQuorum(held)) {
            return;
        }
        byte[] encoded = RecordCodec.encode(merged);
        boolean others = false;
        for (int replica = 0; replica < replicas; replica++) {
            if (((holders | tried) & 1 << replica) == 0) {
                others = true;
                send(replica, merged, encoded);
            }
        }
        if (others) {
            replication.trace().hedged();
        }
    }

    // --- after the response

    /** Repairs stale replicas in the background. */
    void repairInBackground() {
        KeyRecord merged = record;
        if (merged == null || held.all() == replicas) {
            return;
        }
        byte[] encoded = null;
        for (int replica = 0; replica < replicas; replica++) {
            if (read.response(replica) != null && (holders & 1 << replica) == 0) {
                encoded = encoded == null ? RecordCodec.encode(merged) : encoded;
                send(replica, merged, encoded);
            }
        }
    }

    // --- one replica

    private void send(int replica, KeyRecord merged, byte[] encoded) {
        tried |= 1 << replica;
        outstanding.add(replica);
        replication.trace().requested(replication.name(replica), OperationTrace.Step.WRITE_BACK);
        if (replica == replication.self()) {
            writeLocally(replica, merged, encoded);
        } else {
            writeRemotely(replica, encoded);
        }
    }

    private void writeLocally(int replica, KeyRecord merged, byte[] encoded) {
        replication
                .local()
                .writeBack(
                        read.key,
                        merged,
                        encoded,
                        replication.ring().epoch(),
                        true,
                        WriteListener.of(() -> written(replica), why -> notWritten(replica, why == Refusal.OWNED)));
    }

    private void writeRemotely(int replica, byte[] encoded) {
        PeerMessage.Builder message = replication
                .message()
                .setWriteRequest(WriteRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(read.key.bytes()))
                        .setRecord(UnsafeByteOperations.unsafeWrap(encoded))
                        .setWriteBack(true)
                        .setOfRead(true));
        read.sendToReplica(replica, message, new PeerResponseListener() {
            @Override
            public void onResponse(PeerMessage message) {
                written(replica);
            }

            @Override
            public void onFailure(PeerFailure why) {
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
        if (!read.isFinished() && quorums.isWriteBackQuorum(held)) {
            read.onWriteBackComplete(this);
        }
    }

    /** @param owned the replica refused because the key is fenced or Raft-owned */
    private void notWritten(int replica, boolean owned) {
        outstanding.remove(replica);
        if (owned && quorums.queried().writeBack()) {
            read.redirectToLeader();
            return;
        }
        failed |= 1 << replica;
        if (quorums.queried().writeBack() && !read.restartIfRingChanged()) {
            send();
        }
    }
}
