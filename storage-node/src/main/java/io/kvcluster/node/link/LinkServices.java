package io.kvcluster.node.link;

import io.kvcluster.node.coordinator.MissedWrites;
import io.kvcluster.node.coordinator.NodeHlc;
import io.kvcluster.node.coordinator.TxnLeaders;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.repair.NodeRepair;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that a link uses.
 *
 * @param replicas indexed by partition
 * @param missed stores hints for the replicas that missed an import
 */
public record LinkServices(
        NodeContext node,
        LinkSettings settings,
        RemoteCluster remote,
        Checkpoints checkpoints,
        LinkLedger ledger,
        List<PartitionReplica> replicas,
        Supplier<ConflictPolicy> policies,
        NodeHlc hlc,
        MissedWrites missed,
        NodeRepair repair,
        IntPredicate hasWholeRaftLog,
        TxnLeaders transactions) {
    public LinkServices {
        replicas = List.copyOf(replicas);
    }

    /** The loop to which the link's state is confined. The change feed runs on it too. */
    Loop loop() {
        return node.loops().getFirst();
    }

    Loop loopOf(int partition) {
        return node.loops().get(partition % node.loops().size());
    }

    @Nullable Ring ring() {
        return node.rings().get();
    }

    long nanos() {
        return node.clock().nanos();
    }

    /** The cluster time. */
    long millis() {
        return Hlc.millis(hlc.current());
    }

    boolean isSelf(Member member) {
        return member.getStoreId().equals(node.storeId());
    }

    boolean isReachable(Member member) {
        return isSelf(member) || node.peers().isReachable(member.getStoreId());
    }

    boolean reachesMajority(List<Member> members) {
        int reachable = 0;
        for (Member member : members) {
            reachable += isReachable(member) ? 1 : 0;
        }
        return reachable >= QuorumNeeds.majority(members.size());
    }
}
