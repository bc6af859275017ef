package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one partition under one ring, with the services that an operation on them needs.
 *
 * @param replicas the replicas that receive writes; during a move, the source replicas and then the target replicas
 * @param self this node's index in {@code replicas}; -1 if it no longer holds the partition
 */
record ReplicaSet(
        NodeServices node,
        Ring ring,
        int partition,
        List<Member> replicas,
        int self,
        PartitionReplica local,
        Loop loop,
        OperationTrace trace) {

    /** The node's services that all operations share. */
    record NodeServices(
            String name,
            String storeId,
            Clock clock,
            Peers peers,
            NodeHlc hlc,
            Resolution resolution,
            Contexts contexts,
            OperationEvents events,
            OperationSettings settings,

            MissedWrites missed,
            CurrentRing rings,
            TxnLeaders transactions,
            MemoryBudget memory) {
        /** Counts a read that got no memory, and returns its outcome. */
        Outcome.NotApplied outOfMemory() {
            events.overloaded();
            return new Outcome.NotApplied(
                    Reason.OVERLOADED,
                    true,
                    "node " + name + " is overloaded: it has no memory to read more values; retry with backoff");
        }
    }

    static ReplicaSet of(
            NodeServices node, Ring ring, int partition, PartitionReplica local, Loop loop, OperationTrace trace) {
        List<Member> holders = ring.holders(partition);
        int self = -1;
        for (int i = 0; i < holders.size(); i++) {
            if (holders.get(i).getStoreId().equals(node.storeId())) {
                self = i;
            }
        }
        return new ReplicaSet(node, ring, partition, holders, self, local, loop, trace);
    }

    /**
     * The replica set under a newer ring that changed the partition; null if there is none. Earlier acknowledgements do
     * not count for it.
     */
    @SuppressWarnings("ReferenceEquality") // an identity check, as a fast path
    @Nullable ReplicaSet underNewerRing() {
        Ring now = node.rings().current();
        return now == ring || now.changedEpoch(partition) <= ring.epoch()
                ? null
                : of(node, now, partition, local, loop, trace);
    }

    /** Whether this node may coordinate operations of the partition. */
    boolean coordinates() {
        return ring.coordinates(partition, node.storeId());
    }

    JointQuorum quorums(ConsistencyLevel level) {
        // In single-leader mode one follower suffices, because it applies writes in the leader's order.
        int read = ring.hasSingleLeader(partition) ? 1 : ring.read(partition);
        Quorum source = Quorum.of(level, ring.replicas(partition).size(), read, ring.write(partition));
        if (!ring.moves(partition)) {
            return new JointQuorum(
                    source, source, source, source.durableWriteBackQuorum(), source.durableWriteBackQuorum());
        }
        Quorum target = Quorum.of(
                level, ring.target(partition).size(), ring.targetRead(partition), ring.targetWrite(partition));
        return readsTarget()
                ? new JointQuorum(source, target, target, source.writeBackQuorum(), target.durableWriteBackQuorum())
                : new JointQuorum(source, target, source, source.durableWriteBackQuorum(), target.writeBackQuorum());
    }

    private boolean readsTarget() {
        return ring.moves(partition) && ring.move(partition).getPhase() == MovePhase.READ_NEW;
    }

    boolean isSource(int replica) {
        return replica < ring.replicas(partition).size();
    }

    boolean isTarget(int replica) {
        return ring.moves(partition) ? ring.isTarget(partition, storeId(replica)) : isSource(replica);
    }

    /** Whether reads and version queries use this replica. */
    boolean isReader(int replica) {
        return readsTarget() ? isTarget(replica) : isSource(replica);
    }

    /** A message builder with this ring's epoch and this operation's trace context. */
    PeerMessage.Builder message() {
        return message(ring, trace).setPartition(partition);
    }

    static PeerMessage.Builder message(Ring ring, OperationTrace trace) {
        PeerMessage.Builder message = PeerMessageBuilders.next().setEpoch(ring.epoch());
        ByteString context = trace.context();
        return context.isEmpty() ? message : message.setTrace(context);
    }

    String name(int replica) {
        return replicas.get(replica).getName();
    }

    String storeId(int replica) {
        return replicas.get(replica).getStoreId();
    }

    boolean isUp(int replica) {
        return replica == self || node.peers().isUp(storeId(replica));
    }

    /** See {@link Peers#isRelayed}. */
    boolean isAnyRelayed() {
        return replicas.stream().map(Member::getStoreId).anyMatch(node.peers()::isRelayed);
    }

    /** See {@link Proximity#preferred}. */
    int preferred(int candidates, int first) {
        return Proximity.preferred(node.peers(), replicas, candidates, first);
    }

    /** See {@link Proximity#slowAfterNanos}. */
    long slowAfterNanos(int contacted, long minimumNanos) {
        return Proximity.slowAfterNanos(node.peers(), replicas, contacted, minimumNanos);
    }

    JointQuorum.Tally liveWriters() {
        return liveWritersExcept(0);
    }

    /** Counts the live replicas that are not in the bit mask. */
    JointQuorum.Tally liveWritersExcept(int excluded) {
        return count(excluded, false);
    }

    /** Counts the other replicas that are not in the bit mask, and that another coordinator may reach. */
    JointQuorum.Tally otherWritersExcept(int excluded) {
        return count(excluded | 1 << self, true);
    }

    private JointQuorum.Tally count(int excluded, boolean withRelayed) {
        JointQuorum.Tally up = new JointQuorum.Tally(this);
        for (int i = 0; i < replicas.size(); i++) {
            if ((excluded & 1 << i) == 0
                    && (isUp(i) || (withRelayed && node.peers().isRelayed(storeId(i))))) {
                up.add(i);
            }
        }
        return up;
    }

    /** Bit mask of the other replicas that report a full disk. The local store decides for itself. */
    int fullPeers() {
        int full = 0;
        for (int i = 0; i < replicas.size(); i++) {
            full |= i != self && node.peers().isDiskFull(storeId(i)) ? 1 << i : 0;
        }
        return full;
    }

    /** The number of live replicas that reads and version queries use. */
    int liveReaders() {
        int up = 0;
        for (int i = 0; i < replicas.size(); i++) {
            if (isReader(i) && isUp(i)) {
                up++;
            }
        }
        return up;
    }

    Outcome.ServingInfo servedBy(ConsistencyLevel level, int answered) {
        return new Outcome.ServingInfo(node.name(), level, answered, ring.epoch());
    }

    Outcome.NotApplied notEnoughReplicas(int needed, String action) {
        int up = liveReaders();
        String present = up < needed
                ? "but only " + up + (up == 1 ? " is up" : " are up")
                : "but too few of the " + up + " that appear to be up did so"; // one may have just failed
        return new Outcome.NotApplied(
                Reason.NOT_ENOUGH_REPLICAS,
                true,
                ring.moves(partition)
                        ? "the partition is moving, and too few of its source or target replicas could " + action
                        : needed + " of " + replicas.size() + " replicas must " + action + ", " + present);
    }

    static Outcome ringChanged() {
        return new Outcome.NotApplied(
                Reason.WRONG_EPOCH, true, "the ring changed, and this node is no longer a replica of the key");
    }

    /** Reports a malformed response. */
    void unreadable(int replica, MalformedMessageException error) {
        node.peers().reportMalformed(storeId(replica), error);
    }

    /** Operations distinguish only a stale ring and a Raft-owned key. Every other failure is treated alike. */
    static Refusal toRefusal(PeerFailure why) {
        return switch (why) {
            case WRONG_EPOCH -> Refusal.WRONG_EPOCH;
            case NOT_A_REPLICA -> Refusal.NOT_A_REPLICA;
            case OWNED -> Refusal.OWNED;
            default -> Refusal.CANNOT_SAY;
        };
    }
}
