package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.wire.Levels;

/**
 * The quorums of one operation. While the partition moves, they apply to both the source and the target replicas;
 * otherwise both sets are the same.
 *
 * @param old the quorum of the source replicas
 * @param target the quorum of the target replicas
 * @param asked the one of these two that reads and version queries use
 * @param oldHolders the source replicas that must durably hold a read's result
 * @param targetHolders the target replicas that must durably hold a read's result
 */
record Quorums(Quorum old, Quorum target, Quorum asked, int oldHolders, int targetHolders) {

    /** Counts replicas per set. A replica that is in both sets counts in both. */
    static final class Tally {
        private final Replication replication;
        private int old;
        private int target;
        private int all;

        Tally(Replication replication) {
            this.replication = replication;
        }

        void add(int replica) {
            change(replica, 1);
        }

        void remove(int replica) {
            change(replica, -1);
        }

        private void change(int replica, int by) {
            old += replication.isOld(replica) ? by : 0;
            target += replication.isTarget(replica) ? by : 0;
            all += by;
        }

        int all() {
            return all;
        }
    }

    boolean written(Tally acknowledged) {
        return acknowledged.old >= old.writes() && acknowledged.target >= target.writes();
    }

    /** Describes the acknowledgements for an error message. */
    String written(Tally acknowledged, ConsistencyLevel level) {
        String present = acknowledged.old + " of the " + old.writes() + " acknowledgements required for level "
                + Levels.name(level) + " arrived before the deadline";
        return old.equals(target) && acknowledged.old == acknowledged.target
                ? present
                : present + ", and " + acknowledged.target + " of the " + target.writes()
                        + " required from the target replicas of the partition's move";
    }

    boolean held(Tally held) {
        return held.old >= oldHolders && held.target >= targetHolders;
    }

    /** Whether a write-back to this replica is still needed, assuming that those in flight succeed. */
    boolean lacks(Tally held, Tally outstanding, Replication replication, int replica) {
        return (replication.isOld(replica) && held.old + outstanding.old < oldHolders)
                || (replication.isTarget(replica) && held.target + outstanding.target < targetHolders);
    }

    boolean lacks(Tally held, Tally outstanding) {
        return held.old + outstanding.old < oldHolders || held.target + outstanding.target < targetHolders;
    }
}
