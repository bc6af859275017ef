package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.repair.TimerTombstoneCollection;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;
import java.util.EnumSet;

/** The faults that the simulation of leaderless replication must detect. */
enum SeededFault {
    SKIP_FSYNC(PlantedFault.NONE),
    ACKNOWLEDGE_BEFORE_FSYNC(PlantedFault.NONE),
    READ_BEFORE_FSYNC(PlantedFault.READ_BEFORE_FSYNC),
    DROP_HINTS(PlantedFault.DROP_HINTS),
    DROP_TOMBSTONES_BY_TIMER(PlantedFault.NONE),
    SHARE_ONE_ACTOR(PlantedFault.SHARE_ONE_ACTOR),
    SHARE_ONE_TIMESTAMP_SUFFIX(PlantedFault.SHARE_ONE_TIMESTAMP_SUFFIX),
    SKIP_VERSION_QUERY(PlantedFault.SKIP_VERSION_QUERY),
    SKIP_WRITE_BACK(PlantedFault.SKIP_WRITE_BACK),
    ACCEPT_STALE_EPOCH(PlantedFault.ACCEPT_STALE_EPOCH);

    final PlantedFault planted;

    SeededFault(PlantedFault planted) {
        this.planted = planted;
    }

    /** The caller applies {@link #planted}. */
    Simulation.Result run(long seed) {
        Simulation.Sabotage disk = this == SKIP_FSYNC ? Simulation.Sabotage.NO_FSYNC : Simulation.Sabotage.NOTHING;
        return Simulation.run(plan(seed), components(), disk, false);
    }

    /** A skipped write-back shows only if the write and the later read repair are both slow, which is rare in a random plan. */
    private SimPlan plan(long seed) {
        if (this != SKIP_WRITE_BACK) {
            return SimPlan.of(seed);
        }
        SimPlan.RepairPlan repair =
                new SimPlan.RepairPlan(SimPlan.RepairPlan.LONG_INTERVAL_MILLIS, 2_856, 3 * 3_600_000, 4);
        return new SimPlan(
                seed,
                5,
                1,
                Policy.LAST_WRITER_WINS,
                EnumSet.of(Fault.SLOW_LINK),
                15,
                0,
                0,
                0,
                2,
                11,
                120,
                60,
                false,
                repair);
    }

    private NodeComponents components() {
        return switch (this) {
            case ACKNOWLEDGE_BEFORE_FSYNC -> earlyRecords(true);
            case READ_BEFORE_FSYNC -> earlyRecords(false);
            case DROP_TOMBSTONES_BY_TIMER -> TimerTombstoneCollection.COMPONENTS;
            default -> NodeComponents.PRODUCTION;
        };
    }

    private static NodeComponents earlyRecords(boolean acknowledges) {
        return new NodeComponents() {
            @Override
            public RecordStore records(Store store) {
                return new EarlyRecords(store, acknowledges);
            }
        };
    }
}
