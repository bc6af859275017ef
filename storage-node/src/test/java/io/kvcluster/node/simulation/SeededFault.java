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
        int nodes = 5;
        int faultEveryMillis = 15;
        int keys = 2;
        int clients = 11;
        int thinkMillis = 120;
        int operationsPerClient = 60;
        int hints = 4;
        SimPlan.RepairPlan standard = SimPlan.RepairPlan.DEFAULT;
        SimPlan.RepairPlan repair = new SimPlan.RepairPlan(
                standard.repairIntervalMillis(), standard.coverLagMillis(), standard.hintWindowMillis(), hints);
        return new SimPlan(
                seed,
                nodes,
                /* loops= */ 1,
                Policy.LAST_WRITER_WINS,
                EnumSet.of(Fault.SLOW_LINK),
                faultEveryMillis,
                /* clockSpreadMillis= */ 0,
                /* driftPerMillion= */ 0,
                /* lossPerMillion= */ 0,
                keys,
                clients,
                thinkMillis,
                operationsPerClient,
                /* leaveOneOffline= */ false,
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
