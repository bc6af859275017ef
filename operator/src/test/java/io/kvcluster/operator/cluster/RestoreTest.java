package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.RestoreStatus;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.ArchiveClaim;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.restore.StoredPlan;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The restore of a new cluster. {@link ClusterSimulator} checks that clients are admitted only to complete data. */
class RestoreTest {
    private static final String S3 = "s3: {bucket: backups, secretName: keys}, cluster: source";
    private static final String AT_TEN = S3 + ", time: '2026-05-01T12:00:00+02:00'";
    private static final String VOLUME = "volume: {claimName: backups}, cluster: source";
    private static final ArchiveClaim SHARED = new ArchiveClaim(List.of("ReadWriteMany"), false, true);

    @Test
    void restoresWithoutRestartingAPod() {
        ClusterSimulator cluster = loading(spec(AT_TEN, ""));
        assertThat(cluster.ring().epoch()).isEqualTo(1);
        assertThat(cluster.ring().table().getLoading().getPlanSha256()).isEqualTo(SimulatedImport.sha256("plan 1"));
        assertThat(cluster.status().phase()).isEqualTo("Restoring");
        assertThat(cluster.status().readyReplicas()).isEqualTo(3);
        assertThat(conditions(cluster))
                .contains(
                        "Available False Loading",
                        "Ready False Loading",
                        "Restored False Loading",
                        "Progressing True Restoring",
                        "Degraded False FullyReplicated");
        assertThat(restore(cluster).percent()).isBetween(1, 99);

        finish(cluster);
        assertThat(cluster.imports.plans)
                .containsExactly(PlanRestoreRequest.newBuilder()
                        .setCluster("source")
                        .setTimeMillis(Instant.parse("2026-05-01T10:00:00Z").toEpochMilli())
                        .build());
        assertThat(restore(cluster))
                .isEqualTo(new RestoreStatus(
                        "Completed",
                        "restored cluster source at 2026-05-01T10:00:00Z; complete until 1970-01-01T00:00:01Z",
                        "source-id",
                        "1970-01-01T00:00:01Z",
                        16,
                        16,
                        100,
                        null));
        assertThat(conditions(cluster)).contains("Ready True Ready", "Restored True Completed", "Warning False None");
        assertThat(cluster.executedSteps)
                .filteredOn(step -> step.startsWith("assign"))
                .hasSize(3);
        assertThat(cluster.startedPods).hasSize(3);
    }

    @Test
    void singleLeaderModeStartsOnlyAfterLoading() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(S3, "mode: SingleLeader"));
        cluster.runUntil(RestoreTest::isImporting);
        assertThat(cluster.status().operation()).isNull();
        assertThat(cluster.waits()).containsExactly("Restoring spec.bootstrap.restore");
        cluster.runUntil(each -> each.ring().epoch() == 3);
        assertThat(cluster.written()).extracting(Ring::isLoading).containsExactly(true, false, false);
        assertThat(cluster.ring().table().getPartitionsList())
                .anyMatch(partition ->
                        partition.getSingleLeader() || partition.getMove().getSingleLeader());
    }

    @Test
    void refusesAnotherConflictPolicyUntilTheSpecIsCorrected() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(S3, ""));
        cluster.imports.conflictResolution = "Custom";
        cluster.imports.resolver = "union";
        cluster.run();
        assertFailed(
                cluster,
                "spec.conflictResolution is LastWriterWins, but the source cluster used Custom with resolver union");
        cluster.applySpec(spec(S3, "conflictResolution: Custom, resolver: max")).run();
        assertFailed(cluster, "is Custom with resolver max");
        assertThat(cluster.written()).isEmpty();
        finish(cluster.applySpec(spec(S3, "conflictResolution: Custom, resolver: union")));
    }

    @Test
    void opensAProtectedArchiveOnlyOnRequest() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(S3, ""));
        cluster.imports.clientAuthRequired = true;
        assertFailed(cluster.run(), "the source cluster required its clients to authenticate");
        assertThat(cluster.written()).isEmpty();

        finish(cluster.applySpec(spec(S3, "security: {clientAuth: Disabled}")));
    }

    @Test
    void theReplacementOfASourceMustBeInItsNamespace() {
        ClusterSimulator replacement = ClusterSimulator.justApplied(spec(S3, ""));
        replacement.world.annotate("kvcluster.io/replaces-source", "true");
        finish(replacement);

        ClusterSimulator copy = ClusterSimulator.justApplied(spec(S3, ""));
        copy.imports.namespace = "production";
        copy.world.annotate("kvcluster.io/replaces-source", "true");
        assertFailed(copy.run(), "the source was in namespace production");
        assertThat(copy.written()).isEmpty();

        copy.world.cluster().getMetadata().getAnnotations().remove("kvcluster.io/replaces-source");
        finish(copy);
    }

    @Test
    void aChangedConflictPolicyAppliesAfterLoading() {
        ClusterSimulator cluster = finish(loading(spec(S3, "")).applySpec(spec(S3, "conflictResolution: Siblings")));
        assertThat(cluster.written())
                .extracting(ring -> ring.isLoading() + " " + ring.defaults().getConflictResolution())
                .containsExactly("true LastWriterWins", "false LastWriterWins", "false Siblings");
    }

    @Test
    void aPlanningFailureStaysInTheStatusUntilItsCauseIsFixed() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(S3, ""));
        cluster.imports.problem = problem(ArchiveProblem.Kind.DENIED, "accessKeyId is missing");
        KvClusterStatus failed =
                cluster.runUntil(each -> restore(each).phase().equals("Failed")).status();
        assertFailed(cluster, "accessKeyId is missing. Remedy: check that Secret keys exists");
        for (int i = 0; i < 4; i++) {
            assertThat(cluster.reconcileTimes(1).status()).isEqualTo(failed);
        }
        cluster.imports.problem = null;
        finish(cluster);
    }

    @Test
    void aCorrectedSpecClearsTheFailureAndReachesThePods() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec("s3: {bucket: typo}, cluster: source", ""));
        cluster.imports.problem = problem(ArchiveProblem.Kind.UNREACHABLE, "no such bucket");
        cluster.runUntil(each -> restore(each).phase().equals("Failed"));
        assertFailed(cluster, "check that bucket typo exists");
        cluster.applySpec(spec("s3: {bucket: typo}, cluster: other", "")).reconcile();
        assertThat(restore(cluster).phase()).isEqualTo("Planning");

        cluster.imports.problem = null;
        cluster.applySpec(spec(S3, "")).runUntil(each -> !each.imports.plans.isEmpty());
        assertThat(cluster.startedPods).hasSize(6);
        finish(cluster);
    }

    @Test
    void thePlanIsMadeAgainUntilTheFirstRingAndNeverAfterIt() {
        ClusterSimulator cluster =
                ClusterSimulator.justApplied(spec(S3, "")).runUntil(each -> each.imports.plans.size() == 1);
        cluster.applySpec(spec(S3 + ", backup: nightly", "")).runUntil(RestoreTest::isImporting);
        cluster.applySpec(spec(AT_TEN, ""))
                .runUntil(each -> !each.ring().isLoading())
                .run();
        assertThat(cluster.imports.plans)
                .extracting(PlanRestoreRequest::getBackup)
                .containsExactly("", "nightly");
        assertThat(conditions(cluster)).contains("Restored False RestoreSkipped", "Ready True Ready");
        assertThat(restore(cluster).message())
                .contains("now asks for cluster source at", "was restored from backup nightly");
    }

    @Test
    void staleCachesDoNotReplaceThePlanOfALoadingRing() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(S3, ""))
                .runUntil(each -> each.executedSteps.stream().anyMatch(step -> step.startsWith("ask")));
        Planner planner = new Planner(PodSettings.of(FakeKubernetes.IMAGE));
        Step.PlanRestore stale =
                (Step.PlanRestore) planner.plan(cluster.world.observe()).steps().getLast();
        cluster.runUntil(each -> !each.written().isEmpty());
        for (int call = 0; call < 2; call++) {
            new RestoreCalls(cluster.world.nodes())
                    .plan(
                            stale,
                            () -> new StepRunner.Recheck(
                                    cluster.world.observe(), planner.plan(cluster.world.observe())),
                            _ -> {
                                throw new AssertionError("the plan was replaced");
                            });
        }
        assertThat(cluster.imports.plans).hasSize(2);
    }

    @Test
    @Tag("lengthy")
    void theOperatorCanCrashAfterAnyWrite() {
        int writes =
                finish(ClusterSimulator.justApplied(spec(S3, ""))).executedSteps.size();
        for (int crashAfter = 0; crashAfter <= writes; crashAfter++) {
            ClusterSimulator cluster =
                    ClusterSimulator.justApplied(spec(S3, "")).crashOperatorAfter(crashAfter);
            assertThatThrownBy(() -> finish(cluster)).isInstanceOf(ClusterSimulator.OperatorCrash.class);
            finish(cluster.restartOperator());
        }
    }

    @Test
    void aKilledMemberRepeatsItsShare() {
        ClusterSimulator cluster = finish(loading(spec(S3, "")).kill("demo-1"));
        assertThat(cluster.executedSteps)
                .filteredOn(step -> step.startsWith("assign"))
                .hasSize(4)
                .last()
                .isEqualTo("assign 5 source partitions to demo-1");
    }

    @Test
    void theClusterCanBeScaledDuringLoading() {
        assertThat(finish(loading(spec(S3, "")).applySpec(spec(S3, "replicas: 5")))
                        .members())
                .hasSize(5);
        assertThat(finish(loading(spec(S3, "replicas: 5")).applySpec(spec(S3, "")))
                        .members())
                .hasSize(3);
    }

    @Test
    void aMemberThatLostItsVolumeIsReplacedDuringLoading() {
        ClusterSimulator cluster = loading(spec(S3, ""));
        String lost = cluster.storeOf("demo-1");
        finish(cluster.losePvc("demo-1"));
        assertThat(cluster.ring().member(lost)).isEmpty();
    }

    @Test
    void theShareOfAReplacedMemberGoesToTheOthers() {
        ClusterSimulator cluster =
                loading(spec(S3, "replicas: 4")).makeUnreachable("demo-2").run();
        assertThat(restore(cluster).message()).contains("waiting for demo-2");
        cluster.world.setTime(FakeKubernetes.NOW.plus(Duration.ofMinutes(6)));
        cluster.runUntil(each -> !each.ring().isLoading());
    }

    /** With more members than source partitions, the reports of the others still cover every source partition. */
    @Test
    void dataThatIsLostAfterItsImportIsImportedAgain() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(S3, "replicas: 17, replicationFactor: 1"))
                .modifyReports((_, report) -> report.health = Optional.of(
                        new NodeReport.PartitionHealth(Set.of(), Set.of(), Set.of(), Set.of(), false, false)));
        cluster.runUntil(each -> each.executedSteps.stream().anyMatch(step -> step.startsWith("assign")));
        cluster.losePvc("demo-9").reconcileTimes(6);
        assertThat(cluster.ring().isLoading()).isTrue();
        assertThat(restore(cluster).loadedPartitions()).isEqualTo(16);
        assertThat(conditions(cluster)).contains("Available False RecoveryRequired");
        cluster.world.annotate(
                Labels.FORCE_RECOVERY, String.valueOf(cluster.ring().epoch()));
        finish(cluster);
    }

    @Test
    void reportsOfAnotherPlanDoNotCount() {
        ClusterSimulator cluster = loading(spec(S3, ""))
                .modifyReports((_, report) -> report.restore = report.restore.map(status ->
                        status.toBuilder().setPlanSha256("0".repeat(64)).build()));
        assertThat(cluster.reconcileTimes(10).ring().isLoading()).isTrue();
    }

    @Test
    void aDamagedObjectFailsTheRestoreButAnOutageOnlyDelaysIt() {
        ClusterSimulator cluster = loading(spec(S3, ""));
        cluster.imports.problem = problem(ArchiveProblem.Kind.UNREACHABLE, "connection refused");
        assertThat(restore(cluster.run()).phase()).isEqualTo("Loading");
        assertThat(restore(cluster).message()).contains("connection refused");
        assertThat(cluster.waits()).contains("RestoreStalled Pod/demo-0");
        cluster.imports.problem = problem(ArchiveProblem.Kind.DAMAGED, "log/17 is corrupt");
        assertFailed(cluster.run(), "log/17 is corrupt");
        assertThat(cluster.ring().isLoading()).isTrue();
        cluster.imports.problem = null;
        finish(cluster);
    }

    @Test
    void removingTheSourceWhileLoadingAdmitsNoClients() {
        ClusterSimulator cluster = loading(spec(S3, ""))
                .applySpec("{partitions: 32}")
                .run()
                .kill("demo-0")
                .run();
        assertFailed(cluster, "spec.bootstrap.restore was removed before the restore finished");
        assertThat(conditions(cluster)).contains("Available False Loading");
        finish(cluster.applySpec(spec(S3, "")));
        assertThat(cluster.imports.plans).hasSize(1);
    }

    @Test
    void loadingContinuesAfterTheRingConfigMapIsDeleted() {
        finish(loading(spec(S3, "")).loseRing(each -> each.world.withoutRingMap()));
    }

    @Test
    void anEditedPlanIsNotUsed() {
        ClusterSimulator cluster = loading(spec(S3, ""));
        cluster.world.edit(
                ConfigMap.class, map -> map.edit().addToData("partitions", "1").build());
        assertThat(cluster.run().waits()).containsExactly("RestorePlanLost ConfigMap/demo-restore");
    }

    @Test
    void aLoadingRingOnRetainedVolumesIsNeverPlannedAgain() {
        ClusterSimulator cluster = loading(spec(S3, ""));
        cluster.world.recreate(spec(S3, ""));
        cluster.run();
        assertFailed(cluster, "Remedy: delete this KvCluster and its PVCs");
        assertThat(cluster.imports.plans).hasSize(1);
        assertThat(cluster.ring().isLoading()).isTrue();
    }

    @Test
    void aLoadingRingUsesNoOtherPlan() {
        ClusterSimulator cluster = loading(spec(S3, ""));
        StoredPlan plan = StoredPlan.of(cluster.world.observe()).orElseThrow();
        PlannedRestore other = plan.planned().toBuilder()
                .setPlan("other")
                .setPlanSha256(SimulatedImport.sha256("other"))
                .build();
        cluster.world.put(new StoredPlan(other, plan.point(), plan.inputs(), plan.clusterId())
                .toConfigMap(cluster.world.observe()));
        assertThat(cluster.run().waits()).containsExactly("RestorePlanLost ConfigMap/demo-restore");
    }

    @Test
    void anExistingClusterIsLeftAlone() {
        ClusterSimulator cluster = ClusterSimulator.settled("{partitions: 32}").run();
        cluster.executedSteps.clear();
        assertSkipped(cluster.applySpec(spec(S3, "")).run());
        assertThat(cluster.executedSteps).containsExactly("record this spec as the last valid one");
    }

    @Test
    void retainedVolumesAreNotRestoredInto() {
        ClusterSimulator cluster = ClusterSimulator.settled("{partitions: 32}").run();
        cluster.world.recreate(spec(VOLUME, ""));
        assertThat(restore(cluster.reconcileTimes(1)).phase()).isEqualTo("Skipped");
        assertSkipped(cluster.run());
        assertThat(cluster.imports.plans).isEmpty();
    }

    @Test
    void volumesThatAreBeingDeletedDelayARestoreWithoutSkippingIt() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(S3, ""));
        cluster.world
                .retainedClaim("demo-0", "")
                .claim(
                        "demo-0",
                        claim -> claim.edit()
                                .editMetadata()
                                .withDeletionTimestamp(FakeKubernetes.NOW.toString())
                                .endMetadata()
                                .build());
        assertThat(restore(cluster.run()).phase()).isEqualTo("Planning");
        assertThat(cluster.imports.plans).isEmpty();
        cluster.world.claimGone("demo-0");
        finish(cluster.kill("demo-0"));
    }

    @Test
    void aPlanThatNoRingLoadedIsNotReportedAsCompleted() {
        ClusterSimulator cluster =
                ClusterSimulator.justApplied(spec(S3, "")).runUntil(each -> each.imports.plans.size() == 1);
        assertThat(cluster.applySpec("{partitions: 32}").run().status().restore())
                .isNull();
        assertSkipped(cluster.applySpec(spec(S3, "")).run());
    }

    @Test
    void theSourceVolumeIsNeededOnlyUntilTheRestoreIsComplete() {
        ClusterSimulator cluster =
                ClusterSimulator.justApplied(spec(VOLUME, "")).run();
        assertFailed(
                cluster,
                "PVC backups of spec.bootstrap.restore does not exist. Remedy: create the PVC in namespace ns");
        cluster.world.lookup().putArchiveClaim("backups", new ArchiveClaim(List.of("ReadOnlyMany"), false, false));
        assertThat(restore(cluster.run()).phase()).isEqualTo("Planning");
        cluster.world.lookup().putArchiveClaim("backups", SHARED);
        finish(cluster);
        assertThat(cluster.startedPods).hasSize(3);

        cluster.world.lookup().deleteArchiveClaim("backups");
        assertThat(conditions(cluster.kill("demo-0").run()))
                .contains("Ready True Ready", "Restored True Completed", "Warning False None");
    }

    private static String spec(String restore, String fields) {
        return "{partitions: 32, bootstrap: {restore: {" + restore + "}}, " + fields + "}";
    }

    private static ClusterSimulator loading(String spec) {
        return ClusterSimulator.justApplied(spec).runUntil(RestoreTest::isImporting);
    }

    private static boolean isImporting(ClusterSimulator cluster) {
        return Objects.requireNonNullElse(restore(cluster).loadedPartitions(), 0) > 0;
    }

    private static ClusterSimulator finish(ClusterSimulator cluster) {
        cluster.runUntil(each -> restore(each).phase().equals("Completed")).run();
        assertThat(conditions(cluster)).contains("Available True QuorumsServed");
        return cluster;
    }

    private static void assertFailed(ClusterSimulator cluster, String message) {
        assertThat(restore(cluster).phase()).isEqualTo("Failed");
        assertThat(restore(cluster).message()).contains(message);
        assertThat(conditions(cluster)).contains("Restored False RestoreFailed");
    }

    private static void assertSkipped(ClusterSimulator cluster) {
        assertThat(restore(cluster).phase()).isEqualTo("Skipped");
        assertThat(conditions(cluster))
                .contains("Restored False RestoreSkipped", "Warning True RestoreSkipped", "Ready True Ready");
        assertThat(cluster.written()).noneMatch(Ring::isLoading);
    }

    private static RestoreStatus restore(ClusterSimulator cluster) {
        return Objects.requireNonNull(cluster.status().restore());
    }

    private static List<String> conditions(ClusterSimulator cluster) {
        return cluster.status().conditions().stream()
                .map(each -> each.getType() + " " + each.getStatus() + " " + each.getReason())
                .toList();
    }

    private static ArchiveProblem problem(ArchiveProblem.Kind kind, String message) {
        return ArchiveProblem.newBuilder().setKind(kind).setMessage(message).build();
    }
}
