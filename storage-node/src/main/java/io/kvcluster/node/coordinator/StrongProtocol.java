package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.ring.Ring;
import java.util.List;

/**
 * Serves level strong, and every operation on a Raft-owned key. A strong read of a key that was never promoted uses a
 * quorum read, which is also linearizable.
 */
final class StrongProtocol implements Protocol {
    private final ReplicaSet.NodeServices node;
    private final GroupLeaders groups;
    private final List<PartitionReplica> replicas;
    private final Protocol quorums;

    /** @param replicas indexed by partition */
    StrongProtocol(
            ReplicaSet.NodeServices node, GroupLeaders groups, List<PartitionReplica> replicas, Protocol quorums) {
        this.replicas = replicas;
        this.node = node;
        this.groups = groups;
        this.quorums = quorums;
    }

    @Override
    public void serve(Execution execution, Ring ring) {
        boolean read = execution.command() instanceof Command.Get;
        Outcome.NotApplied raftUnavailableReason = groups.obstacle();
        boolean leaderless = (read || raftUnavailableReason != null)
                && !execution.isForLeader()
                && !execution.isOwned()
                && isLeaderless(execution);
        Outcome.NotApplied blockingReason = leaderless ? raftUnavailableReason : null;
        boolean explicitlyStrong = execution.command().request().level() != null
                || execution.command().request().condition() != null;
        if (blockingReason != null && !explicitlyStrong) {
            // strong is only the default here, and quorum is linearizable while no group has started
            quorums.serve(execution, ring);
        } else if (blockingReason != null) {
            execution.complete(blockingReason);
        } else if (leaderless && read) {
            quorums.serve(execution, ring);
        } else {
            new LeaderRequest(execution, node, groups, false).start();
        }
    }

    /** Based on the local replica. If another replica reports Raft ownership, the operation is redirected then. */
    private boolean isLeaderless(Execution execution) {
        RecordView held = replicas.get(execution.partition())
                .stateMachine()
                .lookup(execution.command().key());
        RecordMeta meta = held == null ? null : held.meta();
        return meta == null || !meta.ownership().requiresLeader();
    }
}
