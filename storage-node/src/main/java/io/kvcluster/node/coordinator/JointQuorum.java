package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.wire.Levels;

/**
 * The quorums of one operation. While the partition moves, they apply to both the source and the target replicas;
 * otherwise both sets are the same.
 *
 * @param source the quorum of the source replicas
 * @param target the quorum of the target replicas
 * @param queried the one of these two that reads and version queries use
 * @param sourceHolders the source replicas that must durably hold a read's result
 * @param targetHolders the target replicas that must durably hold a read's result
 */
record JointQuorum(Quorum source, Quorum target, Quorum queried, int sourceHolders, int targetHolders) {

    /** Counts replicas per set. A replica that is in both sets counts in both. */
    static final class Tally {
        private final ReplicaSet replication;
        private int source;
        private int target;
        private int all;

        Tally(ReplicaSet replication) {
            this.replication = replication;
        }

        void add(int replica) {
            change(replica, 1);
        }

        void remove(int replica) {
            change(replica, -1);
        }

        private void change(int replica, int by) {
            source += replication.isSource(replica) ? by : 0;
            target += replication.isTarget(replica) ? by : 0;
            all += by;
        }

        int all() {
            return all;
        }
    }

    boolean isWriteQuorum(Tally acknowledged) {
        return acknowledged.source >= source.writes() && acknowledged.target >= target.writes();
    }

    /** Describes the acknowledgements for an error message. */
    String describeAcknowledgements(Tally acknowledged, ConsistencyLevel level) {
        String present = acknowledged.source + " of the " + source.writes() + " acknowledgements required for level "
                + Levels.name(level) + " arrived before the deadline";
        return source.equals(target) && acknowledged.source == acknowledged.target
                ? present
                : present + ", and " + acknowledged.target + " of the " + target.writes()
                        + " required from the target replicas of the partition's move";
    }

    boolean isWriteBackQuorum(Tally held) {
        return held.source >= sourceHolders && held.target >= targetHolders;
    }

    /** Whether a write-back to this replica is still needed, assuming that those in flight succeed. */
    boolean needsWriteBack(Tally held, Tally outstanding, ReplicaSet replication, int replica) {
        return (replication.isSource(replica) && held.source + outstanding.source < sourceHolders)
                || (replication.isTarget(replica) && held.target + outstanding.target < targetHolders);
    }

    boolean needsWriteBack(Tally held, Tally outstanding) {
        return held.source + outstanding.source < sourceHolders || held.target + outstanding.target < targetHolders;
    }
}
