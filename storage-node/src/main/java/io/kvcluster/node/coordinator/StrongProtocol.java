package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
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
        if (!mayUseQuorums(execution) || needsLeader(execution)) {
            new LeaderRequest(execution, node, groups, false).start();
        } else {
            quorums.serve(execution, ring); // Level quorum is linearizable too.
        }
    }

    /** On a full disk, a plain delete frees the value at once, whereas a promotion would first copy it. */
    private boolean mayUseQuorums(Execution execution) {
        Command command = execution.command();
        return command instanceof Command.Get
                || (command instanceof Command.Delete
                        && command.request().condition() == null
                        && node.peers().isDiskFull(node.storeId()));
    }

    private boolean needsLeader(Execution execution) {
        return execution.isForLeader() || execution.isOwned() || !isLeaderless(execution);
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
