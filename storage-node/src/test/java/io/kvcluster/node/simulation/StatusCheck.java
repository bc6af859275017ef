package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.backup.PlanWalk;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.backup.RestorePlan;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.version.SiblingMeta;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.ring.change.LinkReports;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares what two linked clusters report with the data that they and their archives have. */
record StatusCheck(LinkScript link, Timeline timeline) {
    static final String LAG = "the reported lag";
    static final String DRAINED = "Drained";
    static final String RECOVERABLE = "Recoverable";

    /** The age of a node's report, and how far a node's clock can be ahead after a restart. */
    private static final long SLACK_MILLIS = 700;

    long millis() {
        return timeline.ofWallClock(wallMillis());
    }

    long wallMillis() {
        return LinkScript.first(link.east).clock.wallMillis();
    }

    static Map<Key, Long> contents(MoveScript cluster) {
        return tracked(new Replicas(cluster.cluster).newest());
    }

    /** The timeline omits the values that fill disks, because their writes can have unknown outcomes. */
    private static Map<Key, Long> tracked(Map<Key, SiblingMeta> newest) {
        Map<Key, Long> versions = Timeline.versions(newest);
        versions.keySet().removeIf(key -> key.toString().startsWith(FullDisks.PREFIX));
        return versions;
    }

    static MemoryArchive archive(MoveScript cluster) {
        return (MemoryArchive) cluster.cluster.setup.backup().orElseThrow().archive();
    }

    void checkAll() {
        lagMillis().ifPresent(lag -> {
            link.east.cluster.reached(Mark.DISASTER_LAG_CHECKED);
            timeline.assertCompleteUntil(millis() - lag - SLACK_MILLIS, contents(link.west), LAG);
        });
        if (link.eastLink.reports().isDrained()) {
            link.east.cluster.reached(Mark.DISASTER_DRAINED_CHECKED);
            assertThat(contents(link.west)).as(DRAINED).isEqualTo(timeline.latest());
        }
        for (MoveScript cluster : List.of(link.east, link.west)) {
            if (isRecoverable(cluster)) {
                cluster.cluster.reached(Mark.DISASTER_RECOVERABLE_CHECKED);
                long rpo = BackupScript.RPO.toMillis();
                assertThat(checkRestore(cluster, PlanRestoreRequest.newBuilder(), RECOVERABLE, millis() - rpo)
                                .getCompleteUntilMillis())
                        .as(RECOVERABLE)
                        .isGreaterThan(wallMillis() - rpo - SLACK_MILLIS);
            }
        }
    }

    /** The lag that the preview of a promotion shows. */
    OptionalLong lagMillis() {
        Map<String, LinkStatus> reports = link.westLink.statuses();
        return !LinkReports.knowsLag(link.west.ring(), reports)
                ? OptionalLong.empty()
                : reports.values().stream()
                        .mapToLong(LinkStatus::getReceiveLagMillis)
                        .max();
    }

    static boolean isRecoverable(MoveScript cluster) {
        return reports(cluster)
                        .flatMap(report -> report.getCurrentList().stream())
                        .distinct()
                        .count()
                == SimCluster.PARTITIONS;
    }

    static Stream<ArchiveStatus> reports(MoveScript cluster) {
        return cluster.cluster.machines.stream()
                .flatMap(machine -> Stream.ofNullable(machine.core()))
                .flatMap(core -> core.backups().archiver().orElseThrow().report().status().stream());
    }

    void checkNewBackup(MoveScript cluster) {
        String name = "at-" + millis();
        // The backup of a secondary does not wait for a link that is behind.
        long requestedMillis = cluster == link.east ? millis() : 0;
        CompleteBackupResponse backup = BackupScript.complete(cluster, LinkScript.first(cluster), name, 0);
        assertThat(backup.hasCompleted()).as("%s", backup).isTrue();
        assertThat(checkRestore(
                                cluster,
                                PlanRestoreRequest.newBuilder().setBackup(name),
                                "a completed backup",
                                requestedMillis)
                        .getCompleteUntilMillis())
                .isEqualTo(backup.getCompleted().getTimeMillis());
    }

    PlannedRestore checkRestore(MoveScript cluster, PlanRestoreRequest.Builder request, String claim) {
        return checkRestore(cluster, request, claim, 0);
    }

    /** @param promisedMillis the restore must have the writes up to this true time, whatever its own claim */
    private PlannedRestore checkRestore(
            MoveScript cluster, PlanRestoreRequest.Builder request, String claim, long promisedMillis) {
        // The check also reads an archive that the cluster cannot reach.
        MemoryArchive copy = new MemoryArchive();
        copy.objects().putAll(archive(cluster).objects());
        Map<Key, SiblingMeta> newest = new TreeMap<>();
        try {
            PlannedRestore plan =
                    RestoreScript.plan(copy, request.setClusterId(cluster.ring().clusterId()));
            PlanWalk.records(copy, RestorePlan.decode(plan.getPlan()).parts()).finish(new PlanWalk.Visitor() {
                @Override
                public void onRecord(RecordImporter.Item item) {
                    Replicas.keepNewest(newest, item.key(), item.record().meta());
                }
            });
            timeline.assertCompleteUntil(
                    Math.max(promisedMillis, timeline.ofHlc(plan.getCompleteUntilMillis())) - SLACK_MILLIS,
                    tracked(newest),
                    claim + " of " + cluster.ring().cluster());
            // The imported writes of a secondary, and the writes after a loss of data, can be parts of transactions.
            if (cluster == link.east
                    && cluster.ring().recoveryEpoch() == 0
                    && cluster.cluster.machines.stream().noneMatch(machine -> machine.lostData)) {
                List<RecoveryPoint> points = RestorePlan.decode(plan.getPlan()).parts().stream()
                        .map(RestorePlan.Part::point)
                        .toList();
                assertThat(Transfers.total(
                                Transfers.restored(copy, cluster.ring().clusterId(), points, Transfers.ACCOUNTS)))
                        .as("%s: the total", claim)
                        .isZero();
            }
            return plan;
        } catch (IOException failure) {
            throw new AssertionError(claim + ", but the restore fails: " + failure.getMessage(), failure);
        }
    }
}
