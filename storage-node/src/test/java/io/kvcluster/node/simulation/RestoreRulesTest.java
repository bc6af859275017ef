package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestorePartitionsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One script for each safety rule of a restore, and a check that each fails without its rule. All restore {@link SampleArchive}. */
@Tag("slow")
class RestoreRulesTest {
    private static final String VALUES = "the restored values";
    private static final String LOADED = "the restore has finished";
    private static final String REFUSAL = "the refusal";
    private static final String ARCHIVED = "the new cluster's archive";
    private static final long HOUR_MILLIS = 3_600_000;

    private final MemoryArchive archive = SampleArchive.load();

    private NodeSetup setup(PlanRestoreRequest.Builder request, long clockMillis) throws IOException {
        return NodeSetup.DEFAULT.restoring(
                new RestoreScript.Source(archive, RestoreScript.plan(archive, request), 16, clockMillis));
    }

    private NodeSetup setup() throws IOException {
        return setup(RestoreScript.latest(), SimClock.START_MILLIS + HOUR_MILLIS);
    }

    private static Map<String, String> values(RestoreScript restore) {
        Map<String, String> values = new TreeMap<>();
        SampleArchive.KEYS.forEach(key -> restore.get(Key.of(key)).forEach(value -> values.put(key, value)));
        return values;
    }

    @Test
    void theSampleArchiveOfFormat1RestoresItsBackupWithVersionsAndExpiry() throws IOException {
        RestoreScript restore = new RestoreScript(
                3,
                3,
                setup(RestoreScript.latest().setBackup(SampleArchive.BACKUP), SimClock.START_MILLIS + HOUR_MILLIS));
        restore.finish();
        restore.script.operator.setSingleLeaderMode(2);
        restore.script.awaitSettled();

        assertThat(values(restore)).as(VALUES).isEqualTo(SampleArchive.AT_BACKUP);
        Sibling expiring =
                restore.records(Key.of("expiring")).getFirst().siblings().getFirst();
        long writtenMillis = Hlc.millis(expiring.dot().hlc());
        assertThat(writtenMillis).isBetween(SimClock.START_MILLIS, SimClock.START_MILLIS + 60_000);
        assertThat(expiring.expiryMillis()).isEqualTo(writtenMillis + SampleArchive.TTL_MILLIS);
        SimMachine leader = restore.script.leader(
                restore.script.ring().partitionOf(Key.of("expiring").bytes()));
        StrongScript.applied(restore.script.putIfVersion(
                leader, Key.of("expiring"), "new", expiring.dot().hlc()));
    }

    @Test
    void clientsAreRefusedAndNothingIsArchivedWhileLoading() throws IOException {
        MemoryArchive next = new MemoryArchive();
        RestoreScript restore = new RestoreScript(
                3,
                3,
                setup().with(BackupScript.target(next, Duration.ofDays(1), Duration.ofDays(1), new BackupEvents() {})));
        restore.script.cluster.world.runForMillis(3_000);

        assertThat(restore.script.read(restore.machines().getFirst(), Key.of("kept"), ConsistencyLevel.QUORUM))
                .as(REFUSAL)
                .isInstanceOfSatisfying(
                        Outcome.NotApplied.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(Reason.LOADING));
        assertThat(next.objects()).as(ARCHIVED).isEmpty();

        restore.finish();
        restore.script.cluster.world.runForMillis(4_000);
        RestoreScript again = new RestoreScript(
                3,
                3,
                NodeSetup.DEFAULT.restoring(new RestoreScript.Source(
                        next,
                        RestoreScript.plan(next, RestoreScript.latest()),
                        8,
                        SimClock.START_MILLIS + 2 * HOUR_MILLIS)));
        again.finish();
        assertThat(values(again)).as(VALUES).isEqualTo(SampleArchive.LATEST);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void repairBeforeTheImportDoesNotMakeItsRecordsLate(int replicas) throws IOException {
        RestoreScript restore = new RestoreScript(3, replicas, setup());
        restore.script.cluster.world.runForMillis(6_000);
        restore.finish();

        assertThat(values(restore)).as(VALUES).isEqualTo(SampleArchive.LATEST);
        restore.script.awaitStored(
                restore.script
                        .machines(restore.script
                                .ring()
                                .replicas(restore.script
                                        .ring()
                                        .partitionOf(Key.of("deleted").bytes())))
                        .getFirst(),
                Key.of("deleted"),
                false);
    }

    @Test
    void recordsFromTheFutureWaitForTheClock() throws IOException {
        RestoreScript restore =
                new RestoreScript(3, 3, setup(RestoreScript.latest(), SimClock.START_MILLIS - HOUR_MILLIS));

        assertThat(restore.load(7)).as(LOADED).isFalse();
        assertThat(restore.problems())
                .first()
                .extracting(ArchiveProblem::getMessage)
                .asString()
                .contains("ahead of this cluster's clock");

        restore.machines().forEach(machine -> machine.clock.offsetMillis(HOUR_MILLIS));
        restore.finish();
        assertThat(values(restore)).isEqualTo(SampleArchive.LATEST);
    }

    @Test
    void aRecordMustReachEveryReplica() throws IOException {
        RestoreScript restore = new RestoreScript(3, 3, setup());
        SimMachine full = restore.machines().getLast();
        full.setDiskFull(true);
        restore.script.cluster.world.runForMillis(2_000);

        assertThat(restore.load(7)).as(LOADED).isFalse();
        assertThat(restore.problems())
                .first()
                .extracting(ArchiveProblem::getMessage)
                .asString()
                .contains(full.name + " has a full disk");

        full.setDiskFull(false);
        restore.finish();
        assertThat(restore.records(Key.of("kept")))
                .hasSize(3)
                .allMatch(record -> record.siblings().size() == 1);
    }

    @Test
    void onlyThePlanOfALoadingRingIsImported() throws IOException {
        NodeSetup setup = setup();
        RestoreScript restore = new RestoreScript(3, 3, setup);
        PlannedRestore older =
                RestoreScript.plan(archive, RestoreScript.latest().setBackup(SampleArchive.BACKUP));

        assertThat(offer(restore, older).hasProblem()).as(REFUSAL).isTrue();
        restore.finish();
        assertThat(offer(restore, setup.restore().orElseThrow().plan()).hasProblem())
                .as(REFUSAL)
                .isTrue();
    }

    private static RestorePartitionsResponse offer(RestoreScript restore, PlannedRestore plan) {
        List<RestorePartitionsResponse> responses = new ArrayList<>();
        StrongScript.core(restore.machines().getFirst())
                .backups()
                .restorePartitions(
                        RestorePartitionsRequest.newBuilder()
                                .setPlan(plan.getPlan())
                                .addPartitions(0)
                                .build(),
                        responses::add);
        restore.script.await("the node responds", () -> !responses.isEmpty());
        return responses.getFirst();
    }

    @Test
    void aDamagedObjectStopsTheRestoreUntilItIsIntact() throws IOException {
        RestoreScript restore = new RestoreScript(3, 3, setup());
        String part = archive.objects().keySet().stream()
                .filter(name -> name.endsWith(".0"))
                .findFirst()
                .orElseThrow();
        byte[] content = Objects.requireNonNull(archive.objects().get(part));
        content[content.length - 1] ^= 1;

        assertThat(restore.load(5)).as(LOADED).isFalse();
        assertThat(restore.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.getKind()).isEqualTo(ArchiveProblem.Kind.DAMAGED);
            assertThat(problem.getMessage()).contains(part);
        });

        content[content.length - 1] ^= 1;
        restore.finish();
        assertThat(values(restore)).isEqualTo(SampleArchive.LATEST);
    }

    @ParameterizedTest
    @CsvSource({"3,5", "5,3"})
    @Tag("tier2")
    @Tag("backup")
    void scalingDuringTheImportLosesNothing(int before, int after) throws IOException {
        RestoreScript restore = new RestoreScript(before, 3, setup());
        SimMachine full = restore.machines().getFirst();
        full.setDiskFull(true);
        restore.script.cluster.world.runForMillis(2_000);
        assertThat(restore.load(1)).as(LOADED).isFalse();
        restore.script.operator.setDesired(after, 3, 2, 2);
        assertThat(restore.load(2)).as(LOADED).isFalse();
        full.setDiskFull(false);
        assertThat(restore.load(60)).as(LOADED).isTrue();
        restore.script.operator.finishLoading();
        restore.script.awaitSettled();

        assertThat(restore.script.ring().members()).hasSize(after);
        assertThat(values(restore)).as(VALUES).isEqualTo(SampleArchive.LATEST);
        SampleArchive.LATEST
                .keySet()
                .forEach(key -> assertThat(restore.records(Key.of(key)))
                        .hasSize(3)
                        .noneMatch(record -> record.siblings().isEmpty()));
    }

    @Test
    void aForcedRecoveryRepeatsTheImport() throws IOException {
        RestoreScript restore = new RestoreScript(3, 1, setup());
        assertThat(restore.load(10)).isTrue();
        SimMachine lost = restore.machines().getLast();
        lost.loseDisk();
        lost.boot();
        restore.script.operator.forceRecovery(Set.of(lost));
        restore.script.awaitSettled();
        restore.finish();

        assertThat(values(restore)).as(VALUES).isEqualTo(SampleArchive.LATEST);
    }

    @Test
    void aPowerLossUnderPeriodicDurabilityRepeatsTheImport() throws IOException {
        RestoreScript restore = new RestoreScript(3, 1, setup().periodic(10_000));
        restore.script.cluster.world.runForMillis(1_000);
        assertThat(restore.load(3)).isTrue();
        SimMachine lost = restore.machines().getLast();
        restore.machines().forEach(machine -> machine.lostData = true);
        lost.losePower();
        lost.takeOffline();
        restore.script.cluster.world.runForMillis(1_000);
        lost.bringOnline();
        restore.script.cluster.world.runForMillis(2_000);
        restore.finish();

        assertThat(values(restore)).as(VALUES).isEqualTo(SampleArchive.LATEST);
    }

    @Test
    void foreignFilesAreIgnored() throws IOException {
        PlannedRestore before = RestoreScript.plan(archive, RestoreScript.latest());
        for (String name : List.copyOf(archive.objects().keySet())) {
            archive.put(name + "-" + RestoreScript.CLUSTER_ID, new byte[1]);
            archive.put(name.substring(0, name.lastIndexOf('/')) + "/README", new byte[1]);
        }
        archive.put("lost+found/file", new byte[1]);

        assertThat(RestoreScript.plan(archive, RestoreScript.latest())).isEqualTo(before);
    }

    @Test
    void aRequestThatTheArchiveCannotServeNamesTheAlternatives() {
        assertRefused(
                RestoreScript.latest().setCluster("other"),
                "no cluster named 'other'; it has " + SimOperator.CLUSTER_ID + " (test/sim, archived from 2030-01-01T");
        assertRefused(
                RestoreScript.latest().setClusterId(RestoreScript.CLUSTER_ID),
                "no cluster with the ID '" + RestoreScript.CLUSTER_ID);
        assertRefused(
                RestoreScript.latest().setBackup("other"),
                "no completed backup 'other' in the archive; use one of " + SampleArchive.BACKUP);
        assertRefused(
                RestoreScript.latest().setTimeMillis(SimClock.START_MILLIS - 1),
                "before the recovery window; use 2030-01-01T");
        assertRefused(
                RestoreScript.latest().setTimeMillis(SimClock.START_MILLIS + HOUR_MILLIS),
                "after the recovery window; use 2030-01-01T");

        archive.objects()
                .put(RestoreScript.CLUSTER_ID + "/cluster", archive.objects().get(SimOperator.CLUSTER_ID + "/cluster"));
        assertRefused(
                RestoreScript.latest(),
                "several clusters named 'sim'; set clusterId to one of " + SimOperator.CLUSTER_ID);
    }

    private void assertRefused(PlanRestoreRequest.Builder request, String message) {
        assertThatThrownBy(() -> RestoreScript.plan(archive, request))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message);
    }

    static Stream<FaultScript> faults() {
        return Stream.of(
                new FaultScript(
                        PlantedFault.LOADING_SERVES_CLIENTS,
                        () -> new RestoreRulesTest().clientsAreRefusedAndNothingIsArchivedWhileLoading(),
                        REFUSAL),
                new FaultScript(
                        PlantedFault.ARCHIVE_WHILE_LOADING,
                        () -> new RestoreRulesTest().clientsAreRefusedAndNothingIsArchivedWhileLoading(),
                        ARCHIVED),
                new FaultScript(
                        PlantedFault.WATERMARK_WHILE_LOADING,
                        () -> new RestoreRulesTest().repairBeforeTheImportDoesNotMakeItsRecordsLate(1),
                        VALUES),
                new FaultScript(
                        PlantedFault.WATERMARK_WHILE_LOADING,
                        () -> new RestoreRulesTest().repairBeforeTheImportDoesNotMakeItsRecordsLate(3),
                        VALUES),
                new FaultScript(
                        PlantedFault.IMPORT_IGNORES_CLOCK,
                        () -> new RestoreRulesTest().recordsFromTheFutureWaitForTheClock(),
                        LOADED),
                new FaultScript(
                        PlantedFault.IMPORT_IGNORES_FAILURE,
                        () -> new RestoreRulesTest().aRecordMustReachEveryReplica(),
                        LOADED),
                new FaultScript(
                        PlantedFault.RESTORE_ANY_PLAN,
                        () -> new RestoreRulesTest().onlyThePlanOfALoadingRingIsImported(),
                        REFUSAL),
                new FaultScript(
                        PlantedFault.RESTORE_WITHOUT_LOG,
                        () -> new RestoreRulesTest().theSampleArchiveOfFormat1RestoresItsBackupWithVersionsAndExpiry(),
                        VALUES),
                new FaultScript(
                        PlantedFault.RESTORE_KEEPS_PROGRESS,
                        () -> new RestoreRulesTest().aForcedRecoveryRepeatsTheImport(),
                        VALUES),
                new FaultScript(
                        PlantedFault.RESTORE_KEEPS_PROGRESS,
                        () -> new RestoreRulesTest().aPowerLossUnderPeriodicDurabilityRepeatsTheImport(),
                        VALUES));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    @Tag("tier2")
    @Tag("backup")
    void theScriptDetectsTheFault(FaultScript script) {
        script.assertDetected();
    }
}
