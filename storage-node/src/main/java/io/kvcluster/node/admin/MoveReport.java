package io.kvcluster.node.admin;

import io.kvcluster.node.consensus.Groups;
import io.kvcluster.node.membership.RingKeeper;
import io.kvcluster.node.repair.Repair;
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

/** What a store says of itself while partitions move: of its copies, and of what it still holds. Any thread. */
public record MoveReport(Store store, RingKeeper keeper, Repair repair, Groups groupsHere) {

    /** How far this store is with what the operator waits for; equal while nothing of it changes. */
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

    /** One for each partition that moves and that this store holds. */
    public List<GroupStatus> groups() {
        return groupsHere.moving().stream()
                .map(group -> GroupStatus.newBuilder()
                        .setPartition(group.partition())
                        .setChangedEpoch(group.changedEpoch())
                        .setWaits(group.waits())
                        .build())
                .toList();
    }

    /** The groups that this store leads. */
    public List<LedGroup> led() {
        return groupsHere.led().stream()
                .map(group -> LedGroup.newBuilder()
                        .setPartition(group.partition())
                        .setTermRing(group.ring())
                        .setTerm(group.election())
                        .setLag(group.lag())
                        .build())
                .toList();
    }

    private static CopyStatus copy(RepairReport.Copy copy) {
        return CopyStatus.newBuilder()
                .setPartition(copy.partition())
                .setCopyEpoch(copy.copyEpoch())
                .setComplete(copy.complete())
                .addAllExchanged(copy.exchanged())
                .addAllMet(copy.met())
                .setKeys(copy.keys())
                .build();
    }

    /** Suspect partitions of which this store is a replica. A copy that it only begins is suspect too, and no replica yet. */
    public int suspectReplicas(Ring ring) {
        String storeId = store.identity().storeIdText();
        int suspects = 0;
        for (int p = 0; p < ring.partitions(); p++) {
            boolean suspect = store.suspect(p) || groupsHere.isIncomplete(p);
            suspects += suspect && ring.isReplica(p, storeId) ? 1 : 0;
        }
        return suspects;
    }

    /** The partitions that cannot serve here. */
    public PartitionHealth health(Ring ring) {
        String storeId = store.identity().storeIdText();
        Groups.Health groups = groupsHere.health();
        return PartitionHealth.newBuilder()
                .addAllLeaderless(groups.leaderless())
                .addAllIncomplete(groups.incomplete())
                .addAllStalled(groups.stalled())
                .addAllSuspect(ring.partitionsOf(storeId).stream()
                        .filter(store::suspect)
                        .toList())
                .setUsesRaft(groups.usesRaft())
                .build();
    }

    /** Empty while the store cannot tell: an index that is being rebuilt shows no keys. The ring is read before what is held. */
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
}
