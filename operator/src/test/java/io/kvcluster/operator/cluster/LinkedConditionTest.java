package io.kvcluster.operator.cluster;

import static io.kvcluster.operator.cluster.LinkFixture.confirm;
import static io.kvcluster.operator.cluster.LinkFixture.linked;
import static io.kvcluster.operator.cluster.LinkFixture.linkedPrimary;
import static io.kvcluster.operator.cluster.LinkFixture.message;
import static io.kvcluster.operator.cluster.LinkFixture.primary;
import static io.kvcluster.operator.cluster.LinkFixture.spec;
import static io.kvcluster.operator.cluster.LinkFixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.LinkState;
import io.kvcluster.operator.moves.RecoveryRequest;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.status.ConditionEvents;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.link.LinkStatus.Connection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Linked condition and status.link. */
class LinkedConditionTest {
    private final ClusterSimulator cluster = linkedPrimary("", "");

    @ParameterizedTest
    @CsvSource({"DISCONNECTED, Disconnected, true", "REFUSED, Refused, true", "PAUSED, Paused, false"})
    void aFailedHandshakeGivesTheNodesMessageAndOneEvent(Connection connection, String reason, boolean warning) {
        KvClusterStatus before = cluster.status();
        cluster.link.fail(connection, "cause; remedy");
        KvClusterStatus after = cluster.run().status();

        assertThat(linked(cluster)).isEqualTo("False " + reason);
        assertThat(state(cluster, "Ready")).isEqualTo("True Ready");
        assertThat(ConditionEvents.between(before, after))
                .containsExactly(new ConditionEvents.Transition(warning, "Linked" + reason, "cause; remedy"));
        assertThat(ConditionEvents.between(after, cluster.run().status())).isEmpty();
    }

    @Test
    void aProblemOfOneNodeNamesIt() {
        cluster.modifyReports((pod, report) -> report.link = report.link.map(status -> pod.equals("demo-1")
                ? status.toBuilder()
                        .setConnection(Connection.REFUSED)
                        .setMessage("the clocks differ")
                        .build()
                : status));

        assertThat(message(cluster.run(), "Linked")).isEqualTo("on 1 of 3 nodes, including demo-1: the clocks differ");
    }

    @Test
    void fluctuatingMeasurementsLeaveTheStatusUnchanged() {
        KvClusterStatus inSync = cluster.status();
        cluster.link.lagMillis = 4_900;
        assertThat(cluster.run().status()).isEqualTo(inSync);

        cluster.link.lagMillis = 61_000;
        KvClusterStatus lagging = cluster.run().status();
        assertThat(linked(cluster)).isEqualTo("True Lagging");
        assertThat(lagging.link().lagSeconds()).isEqualTo(60);
        cluster.link.lagMillis = 119_000;
        assertThat(cluster.run().status()).isEqualTo(lagging);

        cluster.link.fail(Connection.REFUSED, "the clocks differ by 2301 ms");
        KvClusterStatus refused = cluster.run().status();
        cluster.link.message = "the clocks differ by 2299 ms";
        assertThat(cluster.run().status()).isEqualTo(refused);
    }

    @Test
    void drainedNeedsEveryPartitionUnderTheCurrentReadOnlyRing() {
        cluster.applySpec(primary("readOnly: true", "")).run();
        assertThat(linked(cluster)).isEqualTo("True InSync");

        cluster.link.drained = true;
        cluster.modifyReports((_, report) -> report.link = report.link.map(
                status -> status.toBuilder().setRingEpoch(report.epoch - 1).build()));
        assertThat(linked(cluster.run())).isEqualTo("True InSync");

        cluster.modifyReports((_, report) -> report.link = report.link.map(status -> status.toBuilder()
                .clearDrainedPartitions()
                .addAllDrainedPartitions(List.of(0, 1, 2, 3, 4, 5, 6))
                .build()));
        assertThat(linked(cluster.run())).isEqualTo("True InSync");

        assertThat(linked(cluster.modifyReports((_, _) -> {}).run())).isEqualTo("True Drained");
        assertThat(linked(cluster.restartOperator())).isEqualTo("True Drained");
        assertThat(linked(cluster.applySpec(primary("", "")).reconcileTimes(1))).isEqualTo("True InSync");
    }

    @Test
    void anOperatorRestartAndARebalanceDoNotInterruptTheCondition() {
        LinkState before = cluster.status().link();

        assertThat(cluster.restartOperator().status().link()).isEqualTo(before);
        assertThat(linked(cluster)).isEqualTo("True InSync");

        cluster.applySpec(primary("replicas: 5", "")).runUntil(now -> {
            assertThat(linked(now)).isEqualTo("True InSync");
            return now.ring().members().size() == 5 && now.status().operation() == null;
        });
    }

    @Test
    void theLinkLeavesTheStatusOnlyWhenTheMembersHaveAdoptedItsRemoval() {
        confirm(cluster);
        cluster.applySpec(spec("")).runUntil(now -> now.status().link() == null);

        assertThat(cluster.world.observe().linkReports()).isEmpty();
        assertThat(cluster.status().members()).hasSize(3);
        assertThat(cluster.world.observe().pods().values())
                .allMatch(pod ->
                        pod.report().orElseThrow().ringEpoch() == cluster.ring().epoch());
        assertThat(linked(cluster)).isEqualTo("absent");
    }

    @Test
    void aPausedLinkAndAStoppedClusterNameTheField() {
        assertThat(linked(cluster.applySpec(primary("", "paused: true")).run())).isEqualTo("False Paused");
        assertThat(message(cluster, "Linked")).endsWith("set spec.link.paused to false");
        assertThat(linked(cluster.applySpec(primary("stopped: true", "")).run()))
                .isEqualTo("False Disconnected");
        assertThat(message(cluster, "Linked")).endsWith("set spec.stopped to false");
    }

    @Test
    void aSecondaryThatMayLackDataIsNeverReportedAsDrained() {
        cluster.link.drained = true;
        cluster.applySpec(primary("readOnly: true", "")).run();
        assertThat(linkedWith(status -> status.setRemoteDataLost(true))).isEqualTo("False Recopying");
        assertThat(linkedWith(status -> status.setRemoteLacksMajority(true))).isEqualTo("False Disconnected");
    }

    @Test
    void aRollbackIsRecordedOnceAndStopsTheLink() {
        long epoch = cluster.ring().epoch();
        assertThat(linkedWith(status -> status.setRolledBack(status.getRingEpoch() == epoch)))
                .isEqualTo("False Diverged");
        assertThat(cluster.ring().recoveryEpoch()).isEqualTo(epoch + 1);
        assertThat(message(cluster, "Linked")).containsSubsequence("kv export", "kv promote", "kv unlink");
    }

    @Test
    void aRollbackIsNotRecordedBeforeAMajorityHasTheCurrentRing() {
        long epoch = cluster.ring().epoch();
        cluster.modifyReports((pod, report) -> {
                    report.health = Optional.of(
                            new NodeReport.PartitionHealth(Set.of(), Set.of(), Set.of(), Set.of(), false, false));
                    if (pod.equals("demo-0")) {
                        report.link = report.link.map(
                                status -> status.toBuilder().setRolledBack(true).build());
                    } else {
                        report.epoch = epoch - 1;
                    }
                })
                .reconcileTimes(3);
        assertThat(cluster.ring().recoveryEpoch()).isZero();
    }

    @Test
    void theLagIsUnknownWhileTheRingIsMissing() {
        assertThat(cluster.status().link().lagSeconds()).isZero();
        cluster.makeUnreachable("demo-0", "demo-1", "demo-2")
                .loseRing(each -> each.world.emptyRingMap())
                .reconcileTimes(2);
        assertThat(message(cluster, "Linked")).contains("the ring is missing");
        assertThat(cluster.status().link().lagSeconds()).isNull();
    }

    @Test
    void aRemedyPrefersTheArchiveToAPausedSecondary() {
        String backup = "backup: {s3: {bucket: backups}}";
        assertThat(RecoveryRequest.hint(
                        cluster.applySpec(primary(backup, "")).run().world.observe()))
                .containsSubsequence("kv promote", "kv restore", "kv recover");
        assertThat(RecoveryRequest.hint(cluster.applySpec(primary(backup, "paused: true"))
                        .run()
                        .world
                        .observe()))
                .containsSubsequence("kv restore", "kv promote", "kv recover");
    }

    @Test
    void anOldPrimaryIsReadOnlyAndNotReadyUntilItIsUnlinked() {
        linkedWith(status -> status.setPromoted(true));
        assertThat(cluster.ring().isReadOnly()).isTrue();
        assertThat(state(cluster, "Ready")).startsWith("False");
        LinkFixture.unlink(cluster, "");
        assertThat(cluster.ring().isReadOnly()).isFalse();
    }

    @Test
    void afterALossInBothClustersTheRemedyNamesTheArchiveFirst() {
        ClusterSimulator secondary = LinkFixture.linkedSecondary("", "");
        long epoch = secondary.ring().epoch();
        secondary.link.fail(Connection.REFUSED, "the primary has lost data");
        assertThat(linkedWith(
                        secondary,
                        status -> status.setRemoteDataLost(true).setRolledBack(status.getRingEpoch() == epoch)))
                .isEqualTo("False Diverged");
        assertThat(message(secondary, "Linked"))
                .containsSubsequence("the secondary has lost data too", "before-recovery-", "kv promote");
    }

    private String linkedWith(UnaryOperator<LinkStatus.Builder> edit) {
        return linkedWith(cluster, edit);
    }

    private static String linkedWith(ClusterSimulator cluster, UnaryOperator<LinkStatus.Builder> edit) {
        return linked(cluster.modifyReports((_, report) -> {
                    report.health = Optional.of(
                            new NodeReport.PartitionHealth(Set.of(), Set.of(), Set.of(), Set.of(), false, false));
                    report.link = report.link.map(
                            status -> edit.apply(status.toBuilder()).build());
                })
                .run());
    }
}
