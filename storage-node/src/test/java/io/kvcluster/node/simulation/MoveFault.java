package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.ForwardingRecordStore;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.CopyProof;
import io.kvcluster.ring.change.GroupReport;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.ring.change.StoreReport;
import java.util.ArrayList;
import java.util.List;

/** Planted faults that each disable one safety rule of moves. The tests must detect each of them. */
enum MoveFault {
    NONE,
    /**
     * Drops the source replicas as soon as the copies are proven. This skips the phase that reads the target replicas
     * and writes both sets.
     */
    END_WRITE_BOTH_EARLY {
        @Override
        Ring published(Ring before, Ring after) {
            RingCheck made = RingChange.next(before, table -> {
                table.clearMembers().addAllMembers(after.members());
                table.setNextMemberIndex(after.table().getNextMemberIndex());
                for (int p = 0; p < before.partitions(); p++) {
                    Partition next = after.table().getPartitions(p);
                    boolean copied = next.hasMove()
                            && next.getMove().getPhase() == MovePhase.READ_NEW
                            && before.table().getPartitions(p).getMove().getPhase() == MovePhase.COPY;
                    table.setPartitions(
                            p,
                            copied
                                    ? next.toBuilder()
                                            .clearReplicas()
                                            .addAllReplicas(next.getMove().getReplicasList())
                                            .setRead(next.getMove().getRead())
                                            .setWrite(next.getMove().getWrite())
                                            .setSingleLeader(next.getMove().getSingleLeader())
                                            .clearMove()
                                            .build()
                                    : next);
                }
            });
            return ((RingCheck.Valid) made).ring();
        }
    },
    /** The operator and the joining store both treat the store's copy as complete from the start. */
    COUNT_A_JOINING_STORE {
        @Override
        StoreReport falsified(Ring ring, StoreReport report) {
            List<CopyProof> copies = new ArrayList<>();
            for (int p = 0; p < ring.partitions(); p++) {
                if (ring.moves(p) && ring.isTarget(p, report.storeId())) {
                    List<String> all =
                            ring.replicas(p).stream().map(Member::getStoreId).toList();
                    copies.add(new CopyProof(p, ring.copyEpoch(p), true, all, all));
                }
            }
            return with(ring, report, report.epoch(), copies);
        }

        @Override
        NodeComponents components() {
            return new NodeComponents() {
                @Override
                public RecordStore records(Store store) {
                    return new ForwardingRecordStore(store) {
                        @Override
                        public boolean isSuspect(int partition) {
                            return false;
                        }

                        @Override
                        public void markSuspect(int partition, Loop caller, Runnable durable) {
                            caller.post(durable);
                        }
                    };
                }
            };
        }
    },
    SKIP_BARRIER {
        @Override
        StoreReport falsified(Ring ring, StoreReport report) {
            return with(ring, report, Long.MAX_VALUE, report.copies());
        }
    },
    WRITE_BACK_TO_ONE_SET(PlantedFault.WRITE_BACK_TO_SOURCE_ONLY),
    WRITE_TO_ONE_SET(PlantedFault.WRITE_TO_ONE_TARGET),
    ACCEPT_A_STALE_EPOCH(PlantedFault.ACCEPT_STALE_EPOCH),
    /** Treats a member as drained if a pod with its name ever reported that it owned no partitions. */
    DRAIN_BY_NAME {
        @Override
        boolean treatsAsDrained(boolean heard, boolean nameOwnedNothing) {
            return nameOwnedNothing;
        }
    },
    /** HLC timestamps follow the node's own wall clock, ignoring the other members' clocks. */
    STAMP_BY_THE_OWN_CLOCK(PlantedFault.USE_UNCORRECTED_CLOCK),
    /** Drops the source replicas before the Raft group has replicated its entries to the target replicas. */
    LEAVE_A_GROUP_BEHIND {
        @Override
        StoreReport falsified(Ring ring, StoreReport report) {
            return with(ring, report, report.epoch(), report.copies());
        }
    },
    FENCE_THE_OLD_SET_ONLY(PlantedFault.FENCE_SOURCE_ONLY),
    COPY_NOTHING_THAT_IS_FENCED(PlantedFault.REPAIR_SKIPS_FENCED_KEYS),
    UNKNOWN_IS_DRAINED {
        @Override
        boolean treatsAsDrained(boolean heard, boolean nameOwnedNothing) {
            return !heard;
        }
    };

    /** The fault's patch of production code, which the caller applies. */
    final PlantedFault planted;

    MoveFault() {
        this(PlantedFault.NONE);
    }

    MoveFault(PlantedFault planted) {
        this.planted = planted;
    }

    NodeComponents components() {
        return NodeComponents.PRODUCTION;
    }

    StoreReport falsified(Ring ring, StoreReport report) {
        return report;
    }

    Ring published(Ring before, Ring after) {
        return after;
    }

    boolean treatsAsDrained(boolean heard, boolean nameOwnedNothing) {
        return false;
    }

    /** Returns the faults that have an effect only with Raft groups. */
    static List<MoveFault> ofGroups() {
        return List.of(LEAVE_A_GROUP_BEHIND, FENCE_THE_OLD_SET_ONLY, COPY_NOTHING_THAT_IS_FENCED);
    }

    /** Returns the faults that violate a guarantee when a cluster enters or leaves single-leader mode. */
    static List<MoveFault> ofModes() {
        return List.of(LEAVE_A_GROUP_BEHIND, COUNT_A_JOINING_STORE, END_WRITE_BOTH_EARLY);
    }

    Simulation.Result runUnder(Policy policy, long seed) {
        return MovingSimulation.run(MovingSimulation.plan(seed).withPolicy(policy), this, false);
    }

    /** Also claims that each Raft group has committed. */
    private static StoreReport with(Ring ring, StoreReport report, long epoch, List<CopyProof> copies) {
        return new StoreReport(
                report.storeId(),
                report.incarnation(),
                report.live(),
                epoch,
                report.suspectPartitions(),
                report.diskFreeBytes(),
                report.logBytes(),
                copies,
                ring.moving().stream()
                        .map(partition -> new GroupReport(partition, ring.changedEpoch(partition), false))
                        .toList());
    }
}
