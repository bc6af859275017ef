package io.kvcluster.node.repair;

import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.node.storage.Scrub;
import io.kvcluster.node.storage.hints.HintLog;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/**
 * The dependencies of the repair package.
 *
 * @param replicas the local replicas, indexed by partition
 * @param drainedEpochListener receives the newest ring epoch at which this store had no data left to drain (see {@link
 *     io.kvcluster.node.peer.Peers#drainedEpoch}), or 0 if unknown; called on any core loop whenever the value may have changed
 * @param random not shared with other packages; used only during construction
 */
public record RepairContext(
        NodeContext node,
        List<RepairableReplica> replicas,
        HintLog hints,
        Scrub scrub,
        RandomGenerator random,
        RepairConfig config,
        LongConsumer drainedEpochListener,
        RaftProgress raftProgress,
        LinkFloors linkFloors) {
    public RepairContext {
        replicas = List.copyOf(replicas);
    }
}
