package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.repair.TimerTombstoneCollection;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;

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
        Simulation.Sabotage sabotage = switch (this) {
            case SKIP_FSYNC -> Simulation.Sabotage.NO_FSYNC;
            // It shows only if a write and the later read repair both miss a replica, which ordered links rarely allow.
            case SKIP_WRITE_BACK -> Simulation.Sabotage.LOST_WRITES;
            default -> Simulation.Sabotage.NOTHING;
        };
        return Simulation.run(SimPlan.of(seed), components(), sabotage, false);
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
