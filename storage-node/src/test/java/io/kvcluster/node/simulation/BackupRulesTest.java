package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.backup.DamagedArchiveException;
import io.kvcluster.node.backup.PlanWalk;
import io.kvcluster.node.backup.PointSearch;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.backup.RestorePlan;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One script for each safety rule of the archive, and a check that each fails without its rule. */
@Tag("slow")
class BackupRulesTest {
    private static final String RESTORED = "the restored values";
    private static final String POINT = "the recovery point";
    private static final String VERIFIED = "the verification";
    private static final String WATERMARK = "the watermark";
    private static final String COLLECTED = "the replicas that have collected the tombstone";
    private static final Duration LONG_HOLD = Duration.ofDays(1);
    private static final Duration SHORT_HOLD = Duration.ofSeconds(1);

    @Test
    void aRecoveryPointHasTheEarlierWritesAndNoLaterOne() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        Map<Long, String> expected = new TreeMap<>();
        for (int i = 0; i < 5; i++) {
            cluster.put(cluster.key, "value " + i);
            cluster.runForMillis(250);
            expected.put(backup.millis(), "value " + i);
            cluster.runForMillis(10);
        }
        cluster.delete(cluster.key);
        long afterDelete = backup.awaitUpload();

        for (Map.Entry<Long, String> each : expected.entrySet()) {
            assertThat(backup.restore(each.getKey())).as(RESTORED).isEqualTo(Map.of(cluster.key, each.getValue()));
        }
        assertThat(backup.restore(afterDelete)).as(RESTORED).isEmpty();
    }

    @Test
    void anotherReplicaContinuesTheChainWithoutASnapshot() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        List<Key> keys = cluster.keys(2);
        cluster.put(keys.getFirst(), "before");
        backup.awaitUpload();
        long snapshots = snapshots(backup);

        cluster.replicas.getFirst().takeOffline();
        cluster.put(cluster.replicas.getLast(), keys.getLast(), "after", ConsistencyLevel.QUORUM);

        assertThat(backup.restore(backup.awaitUpload()))
                .isEqualTo(Map.of(keys.getFirst(), "before", keys.getLast(), "after"));
        assertThat(snapshots(backup)).isEqualTo(snapshots);
    }

    @Test
    @Tag("tier2")
    @Tag("backup")
    void theLengthOfAChainDoesNotDependOnItsAge() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        Map<Key, String> written = new HashMap<>();
        Map<Long, Map<Key, String>> expected = new TreeMap<>();
        List<Key> keys = backup.cluster.keys(50);
        for (int i = 0; i < 150; i++) {
            backup.cluster.put(keys.get(i % keys.size()), "value " + i);
            written.put(keys.get(i % keys.size()), "value " + i);
            backup.cluster.runForMillis(490);
            expected.put(backup.millis(), Map.copyOf(written));
            backup.cluster.runForMillis(10);
        }
        RecoveryPoint last = backup.find(backup.awaitUpload()).orElseThrow();
        List<String> read = new ArrayList<>();
        PlanWalk.records(
                        backup.archive,
                        RestorePlan.of(backup.archive, SimOperator.CLUSTER_ID, List.of(last))
                                .parts())
                .finish(new PlanWalk.Visitor() {
                    @Override
                    public void onObject(String name, long bytes) {
                        read.add(name);
                    }
                });
        assertThat(read).hasSizeLessThan(40);
        assertThat(snapshots(backup)).isOne();
        for (Map.Entry<Long, Map<Key, String>> each : expected.entrySet()) {
            assertThat(backup.restore(each.getKey())).as(RESTORED).isEqualTo(each.getValue());
        }
    }

    private static long snapshots(BackupScript backup) {
        return backup.archive.objects().keySet().stream()
                .filter(name -> name.contains("/snapshots/" + WatchScript.PARTITION + "/"))
                .count();
    }

    @Test
    @Tag("tier2")
    @Tag("backup")
    void anOutageDelaysNoWriteAndHasNoRecoveryPoints() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        List<Key> keys = cluster.keys(2);
        backup.archive.setAvailable(false);
        cluster.put(keys.getFirst(), "buffered");
        backup.failArchive();
        cluster.put(keys.getLast(), "not read yet");
        long during = backup.awaitUpload();
        backup.archive.setAvailable(true);
        long after = backup.awaitUpload();

        assertThat(catchThrowable(() -> backup.pointsAt(during)))
                .as(POINT)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("archived nothing at that time");

        assertThat(backup.restore(after))
                .isEqualTo(Map.of(keys.getFirst(), "buffered", keys.getLast(), "not read yet"));
    }

    @Test
    @Tag("tier2")
    @Tag("backup")
    void aHoldKeepsATombstoneUntilItIsArchived() throws IOException {
        BackupScript backup = deletedDuringAnOutage(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        long deleted = backup.millis();
        cluster.overflowJournals(cluster.record("filler"), cluster.replicas);
        for (int i = 0; i < 8; i++) {
            cluster.replicas.forEach(machine -> cluster.script.triggerRepair(machine, WatchScript.PARTITION));
            cluster.runForMillis(1_000);
        }
        assertThat(cluster.replicas)
                .as(WATERMARK)
                .allMatch(machine -> cluster.script.repairedUpToMillis(machine, WatchScript.PARTITION) < deleted);

        backup.archive.setAvailable(true);
        assertThat(backup.restore(backup.awaitUpload())).isEmpty();
        assertThat(backup.lostChains).isZero();
        cluster.collect(cluster.key);
    }

    @Test
    void aHoldGivesWayToAFillingDisk() throws IOException {
        BackupScript backup = deletedDuringAnOutage(LONG_HOLD);
        backup.cluster.replicas.forEach(machine -> machine.setDiskFull(true));
        backup.cluster.collect(backup.cluster.key);
        backup.cluster.replicas.forEach(machine -> machine.setDiskFull(false));

        assertNewChainWithoutTheKey(backup);
    }

    @Test
    void aTombstoneThatIsCollectedAfterItLeftTheJournalsEndsTheChain() throws IOException {
        BackupScript backup = deletedDuringAnOutage(SHORT_HOLD);
        backup.cluster.collect(backup.cluster.key);
        backup.cluster.overflowJournals(backup.cluster.record("filler"), backup.cluster.replicas);
        assertNewChainWithoutTheKey(backup);
    }

    @Test
    @Tag("tier2")
    @Tag("backup")
    void aTombstoneThatIsCollectedBeforeItIsReadEndsTheChain() throws IOException {
        BackupScript backup = deletedDuringAnOutage(SHORT_HOLD);
        backup.cluster.collect(backup.cluster.key);
        assertNewChainWithoutTheKey(backup);
    }

    /** The followers have two unapplied entries of the key, and the archive already has the state of the first: its promotion. */
    @Test
    void aRoundOfFollowersHasTheLastWriteWhoseCommitTheyDoNotKnow() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        cluster.put(cluster.key, "old");
        SimMachine archiver = cluster.electLeader();
        backup.awaitUpload();
        StrongScript.core(archiver).groups().transferLeadership(() -> {});
        cluster.runForMillis(300);
        SimMachine leader = cluster.script.leader(WatchScript.PARTITION);
        cluster.otherReplicas(leader).forEach(follower -> cluster.slow(leader, follower, 50));

        cluster.put(leader, cluster.key, "new", ConsistencyLevel.STRONG);
        cluster.separate(leader);
        long acknowledged = backup.millis();
        backup.awaitUpload();

        long millis = acknowledged;
        while (backup.find(millis).orElseThrow().beginMillis() <= acknowledged) {
            millis += 10;
        }
        assertThat(backup.restore(millis)).as(RESTORED).containsEntry(cluster.key, "new");
    }

    /** Followers learn of a commit late, so each round finds the release among their unapplied entries. */
    @Test
    @Tag("tier2")
    @Tag("backup")
    void roundsDoNotPromoteAReleasedKeyAgain() {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        SimMachine leader = cluster.electLeader();
        cluster.put(leader, cluster.key, "deleted later", ConsistencyLevel.STRONG);
        StrongScript.applied(cluster.script.delete(leader, cluster.key, ConsistencyLevel.STRONG));
        cluster.otherReplicas(leader).forEach(follower -> cluster.slow(leader, follower, 50));

        for (int i = 0; i < 40; i++) {
            cluster.replicas.forEach(machine -> cluster.script.triggerRepair(machine, WatchScript.PARTITION));
            cluster.runForMillis(2_000);
        }

        assertThat(cluster.replicas)
                .map(machine -> cluster.replica(machine).record(cluster.key))
                .as(COLLECTED)
                .allMatch(record -> record.siblings().isEmpty() && record.ownership() == KeyOwnership.LEADERLESS);
    }

    private static BackupScript deletedDuringAnOutage(Duration maxHold) {
        BackupScript backup = new BackupScript(maxHold);
        backup.cluster.put(backup.cluster.key, "deleted later");
        backup.awaitUpload();
        backup.failArchive();
        backup.cluster.delete(backup.cluster.key);
        return backup;
    }

    private static void assertNewChainWithoutTheKey(BackupScript backup) throws IOException {
        backup.archive.setAvailable(true);
        assertThat(backup.restore(backup.awaitUpload())).as(RESTORED).isEmpty();
        assertThat(backup.lostChains).isOne();
    }

    @Test
    void aFlippedBitOrAMissingObjectIsReportedByName() throws IOException {
        BackupScript backup = new BackupScript(SHORT_HOLD);
        WatchScript cluster = backup.cluster;
        List<Key> keys = cluster.keys(2);
        cluster.put(keys.getFirst(), "in the snapshot");
        backup.restartWithEmptyArchive();
        cluster.put(keys.getLast(), "in the log");
        long millis = backup.awaitUpload();
        RecoveryPoint point = backup.find(millis).orElseThrow();
        List<String> needed = new ArrayList<>();

        for (String name : List.copyOf(backup.archive.objects().keySet())) {
            byte[] content = Objects.requireNonNull(backup.archive.objects().remove(name));
            Throwable failure = catchThrowable(() -> backup.read(point, (_, _) -> {}));
            backup.archive.objects().put(name, content);
            if (failure != null) {
                assertThat(failure)
                        .isInstanceOf(DamagedArchiveException.class)
                        .hasMessageContaining(name + " is missing");
                needed.add(name);
            }
        }
        assertThat(needed).anyMatch(name -> name.endsWith(".0")).anyMatch(name -> name.contains("/log/"));
        for (String name : needed) {
            byte[] content = Objects.requireNonNull(backup.archive.objects().get(name));
            for (int at = 0; at < content.length; at += 7) {
                content[at] ^= 1;
                assertThatThrownBy(() -> backup.read(point, (_, _) -> {}))
                        .isInstanceOf(DamagedArchiveException.class)
                        .hasMessageContaining(name);
                content[at] ^= 1;
            }
        }
        assertThat(backup.restore(millis))
                .isEqualTo(Map.of(keys.getFirst(), "in the snapshot", keys.getLast(), "in the log"));
    }

    @Test
    void anOutageLongerThanTheUploadDelayHasNoRecoveryPoints() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD, Duration.ofSeconds(5));
        backup.archive.setAvailable(false);
        backup.cluster.put(backup.cluster.key, "during the outage");
        long during = backup.awaitUpload();
        backup.cluster.runForMillis(3_000);
        backup.archive.setAvailable(true);
        long after = backup.awaitUpload();

        assertThat(backup.find(during)).as(POINT).isEmpty();
        assertThat(backup.restore(after)).isEqualTo(Map.of(backup.cluster.key, "during the outage"));
        Matcher nearest = Pattern.compile("use (\\S+) or (\\S+), the nearest")
                .matcher(String.valueOf(catchThrowable(() -> backup.pointsAt(during))));
        assertThat(nearest.find()).isTrue();
        assertThat(backup.pointsAt(Instant.parse(nearest.group(1)).toEpochMilli()))
                .allMatch(point -> point.endMillis() < during);
        assertThat(backup.pointsAt(Instant.parse(nearest.group(2)).toEpochMilli()))
                .allMatch(point -> point.beginMillis() > during);
    }

    @Test
    void noChunkIsUploadedBeforeItsParent() {
        BackupScript backup = new BackupScript(LONG_HOLD);
        String archiver = storeOf(backup.cluster.replicas.getFirst());
        Set<String> stuck = new HashSet<>();
        backup.archive.refusePutsIf(
                name -> name.contains(archiver) && (stuck.isEmpty() ? stuck.add(name) : stuck.contains(name)));
        long millis = backup.awaitUpload();

        assertThat(catchThrowable(() -> {
                    for (RecoveryPoint point : new PointSearch(backup.archive, SimOperator.CLUSTER_ID)
                            .lastUntil(millis, 0, 0)
                            .values()) {
                        backup.read(point, (_, _) -> {});
                    }
                }))
                .as(POINT)
                .isNull();
    }

    @Test
    void aSuccessorReadsTheChangesThatWereNotUploaded() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        String archiver = storeOf(cluster.replicas.getFirst());
        AtomicInteger allowed = new AtomicInteger();
        backup.archive.refusePutsIf(name -> name.contains(archiver) && allowed.getAndDecrement() <= 0);
        cluster.runForMillis(1_000);
        cluster.put(cluster.key, "in a later chunk");
        cluster.runForMillis(1_000);
        allowed.set(1);
        cluster.runForMillis(500);
        cluster.replicas.getFirst().takeOffline();

        assertThat(backup.restore(backup.awaitUpload()))
                .as(RESTORED)
                .isEqualTo(Map.of(cluster.key, "in a later chunk"));
    }

    private static String storeOf(SimMachine machine) {
        return StrongScript.core(machine).store().identity().storeIdText();
    }

    @Test
    void aSnapshotWithLaterWritesIsNotTheBaseOfAnEarlierRound() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        Map<Long, String> expected = new TreeMap<>();
        for (int i = 0; i < 5; i++) {
            cluster.put(cluster.key, "value " + i);
            backup.renewSnapshots(List.of(WatchScript.PARTITION));
            cluster.runForMillis(250);
            expected.put(backup.millis(), "value " + i);
            cluster.runForMillis(10);
        }
        backup.awaitUpload();

        assertThat(snapshots(backup)).isGreaterThan(5);
        for (Map.Entry<Long, String> each : expected.entrySet()) {
            assertThat(backup.restore(each.getKey())).as(RESTORED).isEqualTo(Map.of(cluster.key, each.getValue()));
        }
    }

    @Test
    void aBackupFailsOnAFlippedBitAndSucceedsAfterNewSnapshots() {
        BackupScript backup = new BackupScript(LONG_HOLD);
        backup.cluster.put(backup.cluster.key, "in the snapshot");
        backup.restartWithEmptyArchive();
        String part = backup.archive.objects().keySet().stream()
                .filter(name -> name.endsWith(".0"))
                .findFirst()
                .orElseThrow();
        byte[] content = Objects.requireNonNull(backup.archive.objects().get(part));
        content[content.length - 1] ^= 1;

        ArchiveProblem problem = backup.complete("first", 0).getProblem();
        assertThat(problem.getMessage()).as(VERIFIED).contains(part);
        assertThat(backup.archive.objects().keySet()).noneMatch(name -> name.contains("/backups/"));

        backup.renewSnapshots(problem.getPartitionsList());
        backup.awaitUpload();
        assertThat(backup.complete("second", 0).getCompleted().getRecords()).isOne();
    }

    @Test
    @Tag("tier2")
    @Tag("backup")
    void aBackupFailsIfTheArchiveLacksALiveKey() {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        List<Key> keys = cluster.keys(2);
        cluster.put(keys.getFirst(), "archived");
        cluster.raiseWatermark();
        assertThat(backup.complete("first", 0).getCompleted().getSampledKeys())
                .as(VERIFIED)
                .isOne();

        PlantedFault.CHAIN_DROPS_RECORDS.apply(() -> {
            cluster.put(keys.getLast(), "not archived");
            return backup.awaitUpload();
        });
        cluster.raiseWatermark();
        assertThat(backup.complete("second", 0).getProblem().getMessage())
                .as(VERIFIED)
                .contains("lacks the current value of key " + keys.getLast());
    }

    @Test
    @Tag("tier2")
    @Tag("backup")
    void aBackupFailsIfTheArchiveHasADeleteThatTheClusterLost() {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        cluster.put(cluster.key, "in the volume snapshots");
        Runnable rollBack = cluster.script.cluster.snapshotVolumes();
        cluster.delete(cluster.key);
        backup.awaitUpload();

        CompleteBackupResponse result = PlantedFault.ROLLBACK_GOES_UNNOTICED.apply(() -> {
            rollBack.run();
            backup.awaitUpload();
            return backup.complete("after", 0);
        });
        assertThat(result.getProblem().getMessage())
                .as(VERIFIED)
                .contains("lacks the current value of key " + cluster.key);
    }

    static Stream<FaultScript> faults() {
        BackupRulesTest scripts = new BackupRulesTest();
        return Stream.of(
                new FaultScript(
                        PlantedFault.UPLOAD_OVERDUE_OBJECTS,
                        scripts::anOutageLongerThanTheUploadDelayHasNoRecoveryPoints,
                        POINT),
                new FaultScript(PlantedFault.UPLOAD_OUT_OF_ORDER, scripts::noChunkIsUploadedBeforeItsParent, POINT),
                new FaultScript(
                        PlantedFault.CHUNK_WITH_LATER_CURSOR,
                        scripts::aSuccessorReadsTheChangesThatWereNotUploaded,
                        RESTORED),
                new FaultScript(
                        PlantedFault.POLL_NAMES_OLDEST_UNAPPLIED_ENTRY,
                        scripts::aRoundOfFollowersHasTheLastWriteWhoseCommitTheyDoNotKnow,
                        RESTORED),
                new FaultScript(
                        PlantedFault.RESTORE_LATER_SNAPSHOT,
                        scripts::aSnapshotWithLaterWritesIsNotTheBaseOfAnEarlierRound,
                        RESTORED),
                new FaultScript(
                        PlantedFault.BACKUP_READS_ONLY_HEADERS,
                        scripts::aBackupFailsOnAFlippedBitAndSucceedsAfterNewSnapshots,
                        VERIFIED),
                new FaultScript(
                        PlantedFault.RESTORE_WHOLE_CHUNK,
                        scripts::aRecoveryPointHasTheEarlierWritesAndNoLaterOne,
                        RESTORED),
                new FaultScript(
                        PlantedFault.RESTORE_OLD_RECOVERY_POINT,
                        scripts::anOutageDelaysNoWriteAndHasNoRecoveryPoints,
                        POINT),
                new FaultScript(
                        PlantedFault.POLL_REPORTS_RELEASE, scripts::roundsDoNotPromoteAReleasedKeyAgain, COLLECTED),
                new FaultScript(
                        PlantedFault.WATERMARK_IGNORES_HOLD, scripts::aHoldKeepsATombstoneUntilItIsArchived, WATERMARK),
                new FaultScript(
                        PlantedFault.CHAIN_SURVIVES_LOST_HISTORY,
                        scripts::aTombstoneThatIsCollectedAfterItLeftTheJournalsEndsTheChain,
                        RESTORED),
                new FaultScript(
                        PlantedFault.CHAIN_IGNORES_COLLECTED_TOMBSTONE,
                        scripts::aTombstoneThatIsCollectedBeforeItIsReadEndsTheChain,
                        RESTORED));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    @Tag("tier2")
    @Tag("backup")
    void theScriptDetectsTheFault(FaultScript script) {
        script.assertDetected();
    }
}
