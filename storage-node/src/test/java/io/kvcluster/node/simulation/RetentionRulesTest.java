package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.backup.PlanWalk;
import io.kvcluster.node.backup.RestorePlan;
import io.kvcluster.node.backup.Retention;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.proto.backup.ArchivedBackup;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.proto.backup.RetentionReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The safety rules of retention, on the archive of a cluster that has run for a few seconds on each of eight days. */
@Tag("slow")
class RetentionRulesTest {
    private static final String RESTORABLE = "restorable";
    private static final String DELETED = "the deleted objects";
    private static final Duration DAY = Duration.ofDays(1);
    private static final int DAYS = 8;

    private static final MemoryArchive HISTORY = new MemoryArchive();

    /** By day: a time before the day's snapshot, which still needs that of the day before, and a time after it. */
    private static final List<Long> EARLY = new ArrayList<>();

    private static final List<Long> LATE = new ArrayList<>();

    private final MemoryArchive archive = new MemoryArchive();
    private final long today = LATE.getLast();

    RetentionRulesTest() {
        archive.objects().putAll(HISTORY.objects());
    }

    /** The backup "kept" of day 0 never expires. Those of days 1 and 2 have expired. */
    @BeforeAll
    static void archiveEightDays() {
        BackupScript backup = new BackupScript(DAY.multipliedBy(30), DAY.multipliedBy(30));
        for (int day = 0; day < DAYS; day++) {
            EARLY.add(backup.awaitUpload());
            backup.renewSnapshots(
                    IntStream.range(0, SimCluster.PARTITIONS).boxed().toList());
            backup.cluster.put(backup.cluster.key, "day " + day);
            if (day <= 2) {
                backup.awaitUpload();
                assertThat(backup.complete(day == 0 ? "kept" : "expired-" + day, day == 0 ? 0 : backup.millis())
                                .hasCompleted())
                        .isTrue();
            }
            LATE.add(backup.awaitUpload());
            if (day < DAYS - 1) {
                backup.restartAfter(DAY.plusHours(2));
            }
        }
        HISTORY.objects().putAll(backup.archive.objects());
    }

    /** Runs twice with the same start of the window, because deletion follows a day after its announcement. */
    private RetentionReport run(Duration window, long nowMillis, boolean backupRunning) throws IOException {
        if (archive.objects().keySet().stream().noneMatch(name -> name.contains("/horizon/"))) {
            Map<String, byte[]> before = Map.copyOf(archive.objects());
            runOnce(archive, window.minus(DAY), nowMillis - DAY.toMillis(), List.of(), false);
            archive.objects().putAll(before);
        }
        return runOnce(archive, window, nowMillis, List.of(), backupRunning);
    }

    private static RetentionReport runOnce(
            Archive archive, Duration window, long nowMillis, List<ArchivedBackup> expected, boolean backupRunning)
            throws IOException {
        return new Retention(archive, SimOperator.CLUSTER_ID, SimCluster.PARTITIONS, window, nowMillis)
                .run(expected, () -> backupRunning);
    }

    private void assertRestorable(PlanRestoreRequest.Builder request) {
        assertThat(catchThrowable(() -> RestoreScript.plan(archive, request)))
                .as(RESTORABLE)
                .isNull();
    }

    private List<String> backups() throws IOException {
        return run(DAY, today, true).getBackupsList().stream()
                .map(ArchivedBackup::getName)
                .toList();
    }

    @Test
    void theWindowStaysRestorableAndEarlierTimesAreRefused() throws IOException {
        Duration window = Duration.ofMillis(today - EARLY.get(4));
        run(window, today, false);
        RetentionReport report = run(window, today, false);

        for (int day = 4; day < DAYS; day++) {
            assertRestorable(RestoreScript.latest().setTimeMillis(EARLY.get(day)));
            assertRestorable(RestoreScript.latest().setTimeMillis(LATE.get(day)));
        }
        assertRestorable(RestoreScript.latest().setTimeMillis(report.getEarliestMillis()));
        assertThat(report.getEarliestMillis()).isBetween(EARLY.get(4), LATE.get(4));
        assertThat(archive.objects().size()).isLessThan(HISTORY.objects().size());
        assertThatThrownBy(
                        () -> RestoreScript.plan(archive, RestoreScript.latest().setTimeMillis(LATE.get(3))))
                .hasMessageContaining("before the recovery window");
    }

    @Test
    void aBackupLosesItsManifestOneRunBeforeItsObjects() throws IOException {
        String manifest = archive.objects().keySet().stream()
                .filter(name -> name.contains("expired-1"))
                .findFirst()
                .orElseThrow();
        run(DAY, today, false);
        assertThat(backups()).as(RESTORABLE).containsExactly("kept", "expired-2");
        archive.objects().put(manifest, HISTORY.objects().get(manifest));
        assertRestorable(RestoreScript.latest().setBackup("expired-1"));
        archive.objects().remove(manifest);

        assertThat(run(DAY, today, false).getDeletedObjects()).isPositive();
        assertRestorable(RestoreScript.latest().setBackup("kept"));
        assertRestorable(RestoreScript.latest().setBackup("expired-2"));
    }

    @Test
    void theNewestRecoveryPointOutlivesTheWindow() throws IOException {
        PlannedRestore before = RestoreScript.plan(archive, RestoreScript.latest());
        run(DAY, today + DAY.multipliedBy(100).toMillis(), false);

        assertThat(RestoreScript.plan(archive, RestoreScript.latest()))
                .as(RESTORABLE)
                .isEqualTo(before);
    }

    @Test
    void objectsYoungerThan48HoursAreKept() throws IOException {
        String upload = SimOperator.CLUSTER_ID
                + "/snapshots/0/%015d-0000000000000000.0"
                        .formatted(today - Duration.ofHours(47).toMillis());
        archive.put(upload, new byte[1]);
        run(Duration.ofHours(1), today, false);

        assertThat(archive.objects()).as(DELETED).containsKey(upload);
    }

    @Test
    void aRunningRestoreKeepsItsObjectsForADay() throws IOException {
        RestorePlan plan = RestorePlan.decode(
                RestoreScript.plan(archive, RestoreScript.latest().setTimeMillis(LATE.get(3)))
                        .getPlan());
        runOnce(archive, DAY, today, List.of(), false);
        runOnce(archive, DAY, today + Duration.ofHours(22).toMillis(), List.of(), false);
        PlanWalk.records(archive, plan.parts()).finish(new PlanWalk.Visitor() {});
        runOnce(archive, DAY, today + DAY.toMillis(), List.of(), false);
        assertThatThrownBy(() -> PlanWalk.records(archive, plan.parts()).finish(new PlanWalk.Visitor() {}))
                .hasMessageContaining("is missing");
    }

    @Test
    void nothingIsDeletedIfTheListingOfTheManifestsEndsEarly() throws IOException {
        run(DAY, today, true);
        archive.omitFromListings(name -> name.contains("/backups/"));
        RetentionReport report = run(DAY, today, false);
        assertThat(report.getDeletedObjects()).as(DELETED).isZero();
        assertThat(report.getDeferred()).contains("listing");
    }

    @Test
    void nothingIsDeletedIfTheListingLacksAnExpectedManifest() throws IOException {
        List<ArchivedBackup> expected = run(DAY, today, true).getBackupsList();
        archive.omitFromListings(name -> name.contains("kept"));
        assertThat(runOnce(archive, DAY, today, expected, false).getDeletedObjects())
                .as(DELETED)
                .isZero();
        archive.omitFromListings(_ -> false);
        assertThat(runOnce(archive, DAY, today, expected, false).getDeletedObjects())
                .isPositive();
    }

    @Test
    void nothingIsDeletedWhileABackupRuns() throws IOException {
        assertThat(run(DAY, today, true).getDeletedObjects()).as(DELETED).isZero();
    }

    @Test
    void nothingIsDeletedIfAManifestIsUnreadable() throws IOException {
        String manifest = archive.objects().keySet().stream()
                .filter(name -> name.contains("kept"))
                .findFirst()
                .orElseThrow();
        archive.objects().put(manifest, new byte[0]);
        RetentionReport report = run(DAY, today, false);

        assertThat(report.getDeletedObjects()).as(DELETED).isZero();
        assertThat(report.getDeferred()).contains(manifest);
    }

    @Test
    void aMissingOrResizedObjectDamagesItsBackup() throws IOException {
        assertThat(run(DAY, today, true).getBackupsList())
                .allMatch(backup -> backup.getDamage().isEmpty());
        String base = archive.objects().keySet().stream()
                .filter(name -> name.contains("/snapshots/0/"))
                .skip(1)
                .findFirst()
                .orElseThrow();

        archive.objects().put(base, new byte[1]);
        assertThat(run(DAY, today, true).getBackups(0).getDamage()).contains(base);
        archive.objects().remove(base);
        assertThat(run(DAY, today, true).getBackups(0).getDamage()).contains(base);
    }

    @Test
    void aLongerWindowDoesNotReachBackBeforeEarlierDeletions() throws IOException {
        long earliest = run(DAY.multipliedBy(2), today, false).getEarliestMillis();
        run(DAY.multipliedBy(2), today, false);
        RetentionReport report = run(DAY.multipliedBy(30), today, false);

        assertThat(report.getDeferred()).isEmpty();
        assertThat(report.getEarliestMillis()).isEqualTo(earliest);
    }

    @ParameterizedTest
    @ValueSource(strings = {".*/snapshots/.*\\.0", ".*/log/.*"})
    void aWindowThatLacksAnObjectIsNotReported(String kind) throws IOException {
        String lost = archive.objects().keySet().stream()
                .filter(name -> name.matches(kind))
                .skip(3)
                .findFirst()
                .orElseThrow();
        archive.objects().remove(lost);
        RetentionReport report = run(DAY.multipliedBy(30), today, false);

        assertThat(report.getDeferred()).contains(lost);
        assertThat(report.getEarliestMillis()).isZero();
    }

    @Test
    void aBrokenCurrentChainIsReported() throws IOException {
        archive.objects().keySet().removeIf(name -> name.contains("/snapshots/0/"));
        RetentionReport report = run(DAY, today, false);

        assertThat(report.getDamagedPartitionsList()).contains(0);
        assertThat(report.getDeletedObjects()).isZero();
    }

    static Stream<FaultScript> faults() {
        return Stream.of(
                new FaultScript(
                        PlantedFault.RETENTION_IGNORES_WINDOW,
                        () -> new RetentionRulesTest().theWindowStaysRestorableAndEarlierTimesAreRefused(),
                        RESTORABLE),
                new FaultScript(
                        PlantedFault.RETENTION_DROPS_EXPIRED_AT_ONCE,
                        () -> new RetentionRulesTest().aBackupLosesItsManifestOneRunBeforeItsObjects(),
                        RESTORABLE),
                new FaultScript(
                        PlantedFault.RETENTION_DROPS_NEWEST_BACKUP,
                        () -> new RetentionRulesTest().aBackupLosesItsManifestOneRunBeforeItsObjects(),
                        RESTORABLE),
                new FaultScript(
                        PlantedFault.RETENTION_IGNORES_NEWEST_POINT,
                        () -> new RetentionRulesTest().theNewestRecoveryPointOutlivesTheWindow(),
                        RESTORABLE),
                new FaultScript(
                        PlantedFault.RETENTION_IGNORES_MIN_AGE,
                        () -> new RetentionRulesTest().objectsYoungerThan48HoursAreKept(),
                        DELETED),
                new FaultScript(
                        PlantedFault.RETENTION_NEVER_DEFERS,
                        () -> new RetentionRulesTest().nothingIsDeletedWhileABackupRuns(),
                        DELETED),
                new FaultScript(
                        PlantedFault.RETENTION_NEVER_DEFERS,
                        () -> new RetentionRulesTest().nothingIsDeletedIfAManifestIsUnreadable(),
                        DELETED));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    @Tag("tier2")
    @Tag("backup")
    void theScriptDetectsTheFault(FaultScript script) {
        script.assertDetected();
    }
}
