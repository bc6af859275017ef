package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.repair.NodeRepair;
import io.kvcluster.node.repair.RepairContext;
import io.kvcluster.node.repair.RepairEvents;
import io.kvcluster.node.repair.TimerTombstoneCollection;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;

/** The faults that the simulation with Raft groups must detect. */
enum GroupFault {
    QUORUMS_WRITE_OWNED_KEYS(PlantedFault.QUORUMS_WRITE_OWNED_KEYS, 169),
    QUORUMS_WRITE_BACK_OWNED_KEYS(PlantedFault.QUORUMS_WRITE_BACK_OWNED_KEYS),
    QUORUMS_READ_OWNED_KEYS(PlantedFault.QUORUMS_READ_OWNED_KEYS, 235),
    SKIP_VERSION_QUERY(PlantedFault.SKIP_VERSION_QUERY),
    REPORT_FENCED_WRITE_AS_NOT_APPLIED(PlantedFault.REPORT_FENCED_WRITE_AS_NOT_APPLIED, 1203),
    COLLECT_OWNED_KEYS(PlantedFault.COLLECT_OWNED_KEYS) {
        /** Repair collects only in partitions with leaderless tombstones, so the test triggers the collection. */
        @Override
        NodeComponents components() {
            return new NodeComponents() {
                @Override
                public NodeRepair repair(RepairContext context, RepairEvents events) {
                    TimerTombstoneCollection.collectPeriodically(context.replicas());
                    return new NodeRepair(context, events);
                }
            };
        }
    },
    FORGET_FENCES(PlantedFault.NONE) {
        @Override
        NodeComponents components() {
            return new NodeComponents() {
                @Override
                public RecordStore records(Store store) {
                    return new ForgetsFences(store);
                }
            };
        }
    },
    RESPOND_WITHOUT_FENCE(PlantedFault.RESPOND_WITHOUT_FENCE, 143),
    FENCE_TOO_FEW(PlantedFault.FENCE_TOO_FEW),
    IGNORE_UNCOMMITTED_ENTRIES(PlantedFault.IGNORE_UNCOMMITTED_ENTRIES, 542),
    ACKNOWLEDGE_BEFORE_COMMIT(PlantedFault.ACKNOWLEDGE_BEFORE_COMMIT),
    READ_BEFORE_PROMOTION_COMMITS(PlantedFault.READ_BEFORE_PROMOTION_COMMITS, 444),
    REPORT_MISMATCH_WITHOUT_READ_INDEX(PlantedFault.REPORT_MISMATCH_WITHOUT_READ_INDEX, 122);

    final PlantedFault planted;
    private final long knownSeed;

    GroupFault(PlantedFault planted) {
        this(planted, SimRuns.FIRST_SEED);
    }

    /** @param knownSeed a seed that detects a fault that few seeds detect */
    GroupFault(PlantedFault planted, long knownSeed) {
        this.planted = planted;
        this.knownSeed = knownSeed;
    }

    NodeComponents components() {
        return NodeComponents.PRODUCTION;
    }

    /** Searches five times as many seeds for a fault so rare that its known seed lies beyond the given number. */
    boolean isDetected(long seeds) {
        return planted.apply(() -> SimRuns.anySeedMatches(
                knownSeed <= seeds ? seeds : 5 * seeds,
                seed -> run(seed).violation().isPresent(),
                knownSeed));
    }

    /** The caller applies {@link #planted}. */
    Simulation.Result run(long seed) {
        return Simulation.run(
                SimPlan.of(seed).withPolicy(Policy.GROUPS), components(), Simulation.Sabotage.NOTHING, false);
    }
}
