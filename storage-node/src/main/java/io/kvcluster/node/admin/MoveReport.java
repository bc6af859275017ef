package io.kvcluster.node.admin;

import io.kvcluster.node.consensus.RaftGroups;
import io.kvcluster.node.membership.RingKeeper;
import io.kvcluster.node.repair.NodeRepair;
import io.kvcluster.node.repair.RepairReport;
import io.kvcluster.node.storage.StorageReport;
import io.kvcluster.node.storage.Store;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.proto.admin.CopyStatus;
import io.kvcluster.proto.admin.DrainStatus;
import io.kvcluster.proto.admin.GroupStatus;
import io.kvcluster.proto.admin.LedGroup;
import io.kvcluster.proto.admin.PartitionHealth;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;

/** Builds the parts of the node status that cover partition moves, draining and Raft groups. Thread-safe. */
public record MoveReport(Store store, RingKeeper keeper, NodeRepair repair, RaftGroups localGroups) {

    /**
     * The state that the operator waits on during a rebalance. Instances are equal as long as no relevant progress was
     * made.
     */
    public record Progress(long epoch, List<CopyStatus> copies, List<GroupStatus> groups, boolean drained) {}

    public Progress progress() {
        Ring ring = keeper.current();
        List<CopyStatus> copies = copies().stream()
                .map(copy -> copy.toBuilder().clearKeys().build())
                .toList();
        boolean drained = store.report().keys() == 0 && store.hints().report().hints() == 0;
        return new Progress(ring == null ? 0 : ring.epoch(), copies, groups(), drained);
    }

    public List<CopyStatus> copies() {
        return repair.report().copies().stream().map(MoveReport::copy).toList();
    }

    /** Returns the Raft status of each moving partition that this store holds. */
    public List<GroupStatus> groups() {
        return localGroups.moving().stream()
                .map(group -> GroupStatus.newBuilder()
                        .setPartition(group.partition())
                        .setChangedEpoch(group.changedEpoch())
                        .setWaits(group.waits())
                        .build())
                .toList();
    }

    /** Returns the Raft groups that this store leads. */
    public List<LedGroup> ledGroups() {
        return localGroups.led().stream()
                .map(group -> LedGroup.newBuilder()
                        .setPartition(group.partition())
                        .setTermRing(group.epoch())
                        .setTerm(group.election())
                        .setLag(group.lag())
                        .build())
                .toList();
    }

    private static CopyStatus copy(RepairReport.CopyProgress copy) {
        return CopyStatus.newBuilder()
                .setPartition(copy.partition())
                .setCopyEpoch(copy.copyEpoch())
                .setComplete(copy.complete())
                .addAllExchanged(copy.trustedSources())
                .addAllMet(copy.syncedSources())
                .setKeys(copy.keys())
                .build();
    }

    /**
     * Counts this store's suspect replicas. The target of a move is also suspect while it copies, but is not counted
     * because it is not a replica yet.
     */
    public int suspectReplicas(Ring ring) {
        String storeId = store.identity().storeIdText();
        int suspects = 0;
        for (int p = 0; p < ring.partitions(); p++) {
            boolean suspect = store.isSuspect(p) || localGroups.isIncomplete(p);
            suspects += suspect && ring.isReplica(p, storeId) ? 1 : 0;
        }
        return suspects;
    }

    /** Returns the partitions that cannot serve requests on this node. */
    public PartitionHealth health(Ring ring) {
        String storeId = store.identity().storeIdText();
        RaftGroups.Health groups = localGroups.health();
        return PartitionHealth.newBuilder()
                .addAllLeaderless(groups.leaderless())
                .addAllIncomplete(groups.incomplete())
                .addAllStalled(groups.stalled())
                .addAllSuspect(ring.partitionsOf(storeId).stream()
                        .filter(store::isSuspect)
                        .toList())
                .setUsesRaft(groups.usesRaft())
                .setCatchingUp(groups.catchingUp())
                .build();
    }

    /**
     * Returns the drain status, or empty if it is unknown, for example during an index rebuild, when no keys are
     * visible. The ring is read before the counts.
     */
    public Optional<DrainStatus> drain() {
        Ring ring = keeper.current();
        StorageReport storage = store.report();
        HintLog.Report hints = store.hints().report();
        if (ring == null || !storage.indexReady() || !hints.recovered()) {
            return Optional.empty();
        }
        return Optional.of(DrainStatus.newBuilder()
                .setRingEpoch(ring.epoch())
                .setOwnedPartitions(
                        ring.partitionsOf(storage.identity().storeIdText()).size())
                .setHeldRecords(storage.keys())
                .setHints(hints.hints())
                .build());
    }

    /** The stored keys, including tombstones, without the internal records. */
    public long clientKeys() {
        return Math.max(0, store.report().keys() - localGroups.internalRecords());
    }
}
