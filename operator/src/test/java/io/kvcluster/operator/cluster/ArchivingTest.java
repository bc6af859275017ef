package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.ArchiveClaim;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.status.ConditionEvents;
import io.kvcluster.proto.backup.ArchiveGap;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.ArchiveStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The effect of {@code spec.backup} on the pods and on the Recoverable condition. */
class ArchivingTest {
    private static final String S3 = "s3: {bucket: backups, secretName: keys}";
    private static final String VOLUME = "volume: {claimName: backups}";
    private static final ArchiveClaim SHARED = new ArchiveClaim(List.of("ReadWriteMany"), false, true);
    private static final List<Integer> FIRST = List.of(0, 1, 2);

    private final ClusterSimulator cluster =
            ClusterSimulator.settled("{partitions: 8}").run();

    @Test
    void onlySettingsOfTheNodesRestartThePods() {
        assertThat(restartsAfter(spec(S3))).isEqualTo(3);
        assertThat(restartsAfter(spec(S3 + ", retention: 24h, schedule: {cron: '0 3 * * *'}")))
                .isZero();
        assertThat(restartsAfter(spec(S3 + ", rpo: 60s"))).isEqualTo(3);
        assertThat(restartsAfter(spec(S3 + ", rpo: 1m"))).isZero();
        assertThat(restartsAfter(spec("s3: {bucket: backups, secretName: other}, rpo: 1m")))
                .isEqualTo(3);
        assertThat(restartsAfter(spec(
                        "s3: {bucket: backups, secretName: other, serviceAccountAnnotations: {role: a}}, rpo: 1m")))
                .isEqualTo(3);
        assertThat(cluster.world
                        .all(ServiceAccount.class)
                        .getFirst()
                        .getMetadata()
                        .getAnnotations())
                .containsEntry("role", "a");
        assertThat(restartsAfter("{partitions: 8}")).isEqualTo(3);
        assertThat(cluster.status().conditions())
                .extracting(Condition::getType)
                .doesNotContain("Recoverable", "Restored");
    }

    @Test
    void noPodRestartsOntoAVolumeThatItCannotMount() {
        assertHeld("does not exist");
        cluster.world.lookup().putArchiveClaim("backups", new ArchiveClaim(List.of("ReadWriteMany"), false, false));
        assertHeld("is not bound");
        cluster.world.lookup().putArchiveClaim("backups", new ArchiveClaim(List.of("ReadOnlyMany"), false, true));
        assertHeld("has the access modes ReadOnlyMany");
        cluster.world.lookup().putArchiveClaim("backups", new ArchiveClaim(List.of("ReadWriteOnce"), false, true));
        cluster.world.scheduleOn("demo-0", "one").scheduleOn("demo-1", "two");
        assertHeld("has the access modes ReadWriteOnce");
        cluster.world.scheduleOn("demo-1", "one");
        assertThat(restartsAfter(spec(VOLUME))).isEqualTo(3);
    }

    @Test
    void podsStillStartAfterTheVolumeIsDeleted() {
        cluster.world.lookup().putArchiveClaim("backups", SHARED);
        cluster.applySpec(spec(VOLUME)).run();
        cluster.world.lookup().putArchiveClaim("backups", new ArchiveClaim(SHARED.accessModes(), true, true));
        assertHeld("is being deleted");
        assertThat(condition(cluster.kill("demo-0").run(), "Ready").getStatus()).isEqualTo("True");
        cluster.world.lookup().putArchiveClaim("backups", SHARED);
        assertThat(restartsAfter(spec(VOLUME)))
                .as("only the pod that lacks the volume")
                .isEqualTo(1);
    }

    @Test
    void recoverableFollowsTheReports() {
        assertThat(recoverable(cluster.applySpec(spec(S3)).run()))
                .contains("False SnapshotPending", "demo-0 does not archive yet");
        assertThat(withFirst(ArchiveStatus.newBuilder().addAllSnapshotPending(FIRST)))
                .startsWith("False SnapshotPending 3 of 8 partitions");
        assertThat(withFirst(ArchiveStatus.newBuilder().addAllCurrent(FIRST))).startsWith("True RpoMet");
        later(31);
        assertThat(withFirst(ArchiveStatus.newBuilder()
                        .addAllCurrent(FIRST)
                        .setProblem(problem(ArchiveProblem.Kind.UNREACHABLE))))
                .as("an error within the objective")
                .startsWith("True");
        assertThat(withFirst(ArchiveStatus.newBuilder().addAllBehind(FIRST)))
                .contains(
                        "False RpoExceeded",
                        "spec.backup.rpo, 30s; the first is partition " + FIRST.getFirst()
                                + ", which demo-0 archives. Remedy: ");
        assertThat(withFirst(ArchiveStatus.newBuilder().addAllBehind(FIRST).setClockAheadMillis(3_600_000)))
                .startsWith("False ClockSetBack");
        assertThat(withFirst(ArchiveStatus.newBuilder()
                        .addAllBehind(FIRST)
                        .setProblem(problem(ArchiveProblem.Kind.UNREACHABLE))))
                .contains("False ArchiveUnreachable", "the cause. Remedy: check that bucket backups exists");
        assertThat(withFirst(
                        ArchiveStatus.newBuilder().addAllBehind(FIRST).setProblem(problem(ArchiveProblem.Kind.DENIED))))
                .contains("False ArchiveDenied", "check that Secret keys exists");
    }

    @Test
    void aRestartLeavesRecoverableTrueForTheLengthOfTheObjective() {
        cluster.applySpec(spec(S3)).run();
        withFirst(ArchiveStatus.newBuilder().addAllCurrent(FIRST));
        KvClusterStatus settled = cluster.status();
        later(100);
        assertThat(cluster.run().status()).isEqualTo(settled);
        assertThat(recoverable(cluster.restartOperator())).startsWith("True");

        assertThat(recoverable(cluster.makeUnreachable("demo-0").run())).startsWith("True");
        later(129);
        assertThat(recoverable(cluster.run())).startsWith("True");
        later(131);
        assertThat(recoverable(cluster.run())).startsWith("False RpoExceeded");
        assertThat(ConditionEvents.between(settled, cluster.status()))
                .extracting(event -> event.warning() + " " + event.reason())
                .containsExactly("true RpoExceeded");
        assertThat(ConditionEvents.between(cluster.status(), cluster.status())).isEmpty();
    }

    @Test
    void gapsThatCoverEachOtherLeaveNoRecoveryPoint() {
        cluster.applySpec(spec(S3)).run();
        long now = FakeKubernetes.NOW.toEpochMilli();
        ArchiveStatus first = ArchiveStatus.newBuilder()
                .addAllCurrent(FIRST)
                .addGaps(gap(now - 31_000, now - 20_000))
                .build();

        assertThat(withFirst(first.toBuilder().addGaps(gap(now - 20_000, now - 10_000))))
                .startsWith("True");
        assertThat(withFirst(first.toBuilder().addGaps(gap(now - 21_000, now - 10_000))))
                .contains("False RpoExceeded", "no common recovery point");
    }

    private static ArchiveGap gap(long afterMillis, long beforeMillis) {
        return ArchiveGap.newBuilder()
                .setAfterMillis(afterMillis)
                .setBeforeMillis(beforeMillis)
                .build();
    }

    @Test
    void anotherArchiveGetsNoGrace() {
        cluster.applySpec(spec(S3)).run();
        assertThat(withFirst(ArchiveStatus.newBuilder().addAllCurrent(FIRST))).startsWith("True");
        assertThat(recoverable(
                        cluster.applySpec(spec("s3: {bucket: other}, rpo: 15m")).reconcileTimes(1)))
                .startsWith("False");
        assertThat(withFirst(ArchiveStatus.newBuilder().addAllSnapshotPending(FIRST)))
                .startsWith("False SnapshotPending");
    }

    @Test
    void anEarlierClusterIsReportedForADayEvenIfClientsWrite() {
        cluster.applySpec(spec(S3)).run();
        cluster.world.cluster().getMetadata().setCreationTimestamp(FakeKubernetes.NOW.toString());
        cluster.modifyReports((_, report) -> {
                    report.archive = Optional.of(ArchiveStatus.newBuilder()
                            .addNamesakes("its archive has 0a")
                            .build());
                    report.load = new NodeReport.Load(1, 0, 0, 0, 0, 0);
                })
                .run();
        assertThat(condition(cluster, "Warning").getReason()).isEqualTo("EarlierClusterArchived");

        later(24 * 3600);
        assertThat(condition(cluster.run(), "Warning").getStatus()).isEqualTo("False");
    }

    @Test
    void anHttpEndpointRaisesAWarning() {
        cluster.applySpec(spec("s3: {bucket: backups, endpoint: 'http://minio:9000'}"))
                .run();
        assertThat(condition(cluster, "Warning").getReason()).isEqualTo("InsecureEndpoint");
        cluster.applySpec(spec("s3: {bucket: backups, endpoint: 'https://minio:9000'}"))
                .run();
        assertThat(condition(cluster, "Warning").getStatus()).isEqualTo("False");
    }

    private void assertHeld(String cause) {
        assertThat(restartsAfter(spec(VOLUME))).isZero();
        assertThat(recoverable(cluster)).startsWith("False ArchiveUnreachable PVC backups of spec.backup " + cause);
        assertThat(condition(cluster, "Ready").getStatus()).isEqualTo("True");
    }

    /** Lets demo-0 report this status while demo-1 keeps the other partitions current. Returns the condition. */
    private String withFirst(ArchiveStatus.Builder first) {
        Map<String, ArchiveStatus> reports = Map.of(
                "demo-0",
                first.build(),
                "demo-1",
                ArchiveStatus.newBuilder().addAllCurrent(List.of(3, 4, 5, 6, 7)).build(),
                "demo-2",
                ArchiveStatus.getDefaultInstance());
        return recoverable(
                cluster.modifyReports((pod, report) -> report.archive = Optional.ofNullable(reports.get(pod)))
                        .run());
    }

    private void later(int seconds) {
        cluster.world.setTime(FakeKubernetes.NOW.plusSeconds(seconds));
    }

    private int restartsAfter(String spec) {
        cluster.startedPods.clear();
        return cluster.applySpec(spec).run().startedPods.size();
    }

    private static String spec(String backup) {
        return "{partitions: 8, backup: {" + backup + "}}";
    }

    private static ArchiveProblem problem(ArchiveProblem.Kind kind) {
        return ArchiveProblem.newBuilder().setKind(kind).setMessage("the cause").build();
    }

    private static String recoverable(ClusterSimulator cluster) {
        Condition condition = condition(cluster, "Recoverable");
        return condition.getStatus() + " " + condition.getReason() + " " + condition.getMessage();
    }

    private static Condition condition(ClusterSimulator cluster, String type) {
        return cluster.status().conditions().stream()
                .filter(each -> each.getType().equals(type))
                .findFirst()
                .orElseThrow();
    }
}
