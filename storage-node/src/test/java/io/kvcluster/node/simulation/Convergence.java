package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.membership.Membership;
import io.kvcluster.proto.admin.PartitionHealth;
import io.kvcluster.ring.Ring;
import java.util.Optional;

/** Whether a cluster has reached the state that its {@link MovingOperator} wants. */
record Convergence(SimCluster cluster, MovingOperator operator) {
    /** Empty when nothing moves, and each member uses the operator's ring and holds exactly its partitions. */
    Optional<String> obstacle() {
        Ring ring = operator.ring();
        if (!operator.settled() || ring == null) {
            return Optional.of("the operator waits: " + operator.waits());
        }
        for (SimMachine machine : cluster.members()) {
            NodeCore core = machine.core();
            if (core == null
                    || !(core.keeper().membership() instanceof Membership.Member)
                    || !ring.equals(core.keeper().current())
                    || !core.store().report().indexReady()) {
                return Optional.of(machine.name + " does not serve the ring of epoch " + ring.epoch());
            }
            if (!replicasMatchRing(ring, core)) {
                return Optional.of(machine.name + " has suspect, missing or surplus partitions");
            }
        }
        return Optional.empty();
    }

    /** Empty when no member reports a leaderless, incomplete or stalled Raft group. */
    Optional<String> unhealthyGroup() {
        for (SimMachine machine : cluster.members()) {
            PartitionHealth health = machine.health();
            if (health.getLeaderlessCount() + health.getIncompleteCount() + health.getStalledCount() > 0) {
                return Optional.of(machine.name + " reports leaderless groups " + health.getLeaderlessList()
                        + ", incomplete " + health.getIncompleteList() + ", stalled " + health.getStalledList());
            }
        }
        return Optional.empty();
    }

    private static boolean replicasMatchRing(Ring ring, NodeCore core) {
        int held = ring.partitionsOf(core.store().identity().storeIdText()).size();
        return core.store().report().suspectPartitions() == 0
                && core.repair().report().partitions() == held
                && core.repair().report().drainingReplicas() == 0;
    }
}
