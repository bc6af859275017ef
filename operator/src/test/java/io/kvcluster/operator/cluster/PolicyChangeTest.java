package io.kvcluster.operator.cluster;

import static io.kvcluster.operator.cluster.LinkFixture.primary;
import static io.kvcluster.operator.cluster.LinkFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.operator.nodeadmin.NodeReport.SiblingCount;
import io.kvcluster.operator.observation.Confirmation;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.ring.Ring;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The change from a policy that keeps siblings to LastWriterWins. */
class PolicyChangeTest {
    private static final String SIBLINGS = "conflictResolution: Siblings";
    private static final String HELD = "LossNotConfirmed spec.conflictResolution";

    @ParameterizedTest
    @ValueSource(strings = {SIBLINGS, "conflictResolution: Custom, resolver: union"})
    void siblingsHoldTheChangeUntilTheyAreResolved(String policy) {
        ClusterSimulator cluster = changing(policy, (_, _) -> 2L);

        assertThat(cluster.waits()).containsExactly(HELD);
        assertThat(cluster.waitMessages()).contains("2 keys have siblings", "would discard");
        assertThat(cluster.written()).noneMatch(Ring::isReadOnly).noneMatch(PolicyChangeTest::isApplied);

        count(cluster, (_, _) -> 0L).run();

        assertThat(cluster.written())
                .extracting(ring -> isApplied(ring) + " " + ring.isReadOnly())
                .endsWith("false false", "false true", "true false");
        assertThat(cluster.ring().table().hasSiblingCheck()).isFalse();
        assertThat(cluster.waits()).isEmpty();
    }

    @Test
    void aSiblingThatOnlyTheFinalCountFindsEndsThePause() {
        ClusterSimulator cluster =
                changing(SIBLINGS, (pod, ring) -> ring.isReadOnly() && pod.equals("demo-2") ? 1L : 0L);

        assertThat(cluster.written()).filteredOn(Ring::isReadOnly).hasSize(1);
        assertThat(cluster.ring().isReadOnly()).isFalse();
        assertThat(cluster.waits()).containsExactly(HELD);

        count(cluster, (_, _) -> 0L).world.setTime(FakeKubernetes.NOW.plusSeconds(301));

        assertThat(isApplied(cluster.run().ring())).isTrue();
    }

    @Test
    void aMissingCountNeverPermitsTheChangeAndThePauseIsLimited() {
        ClusterSimulator cluster =
                changing(SIBLINGS, (pod, ring) -> ring.isReadOnly() && pod.equals("demo-2") ? null : 0L);

        assertThat(cluster.ring().isReadOnly()).isTrue();
        assertThat(cluster.waits()).containsExactly("CheckingSiblings spec.conflictResolution");

        cluster.world.setTime(FakeKubernetes.NOW.plusSeconds(31));

        assertThat(cluster.run().ring().isReadOnly()).isFalse();
        assertThat(isApplied(cluster.ring())).isFalse();
    }

    @Test
    void aMemberThatIsDownDelaysThePause() {
        ClusterSimulator cluster = count(started(SIBLINGS), (_, _) -> 0L)
                .makeUnreachable("demo-1")
                .applySpec(spec(""))
                .run();

        assertThat(cluster.written()).noneMatch(Ring::isReadOnly).noneMatch(PolicyChangeTest::isApplied);
        assertThat(isApplied(cluster.makeReachable("demo-1").run().ring())).isTrue();
    }

    @Test
    void aRevertedChangeEndsThePause() {
        ClusterSimulator cluster = changing(SIBLINGS, (_, ring) -> ring.isReadOnly() ? null : 0L);

        cluster.applySpec(spec(SIBLINGS)).run();

        assertThat(cluster.ring().isReadOnly()).isFalse();
        assertThat(cluster.ring().table().hasSiblingCheck()).isFalse();
    }

    @Test
    void aConfirmationAppliesToOneChange() {
        ClusterSimulator cluster = changing(SIBLINGS, (_, _) -> 1L);

        assertThat(isApplied(acceptLoss(cluster).ring())).isTrue();
        assertThat(cluster.written()).noneMatch(Ring::isReadOnly);

        cluster.applySpec(spec(SIBLINGS)).run().applySpec(spec("")).run();

        assertThat(cluster.waits()).containsExactly(HELD);
    }

    @Test
    void membersOfAnEarlierReleaseGetNoCheckAndNeedTheConfirmation() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(SIBLINGS))
                .modifyReports((_, report) -> report.protocol = 17)
                .run()
                .applySpec(spec(""))
                .run();

        assertThat(cluster.written()).hasSize(1);
        assertThat(isApplied(acceptLoss(cluster).ring())).isTrue();
    }

    @Test
    void theSettingsThatNeedLastWriterWinsAndANewLinkWaitForIt() {
        ClusterSimulator cluster = count(started(SIBLINGS), (_, _) -> 1L)
                .applySpec(primary("mode: SingleLeader, defaultConsistency: Strong, resp: {}", ""))
                .run();

        assertThat(cluster.waits())
                .containsExactlyInAnyOrder(
                        HELD,
                        "LinkPending spec.link",
                        "ChangeHeld spec.mode",
                        "ChangeHeld spec.defaultConsistency",
                        "ChangeHeld spec.resp");
        assertThat(cluster.startedPods).isEmpty();

        acceptLoss(cluster);

        assertThat(cluster.ring().defaults().getConsistency()).isEqualTo("strong");
        assertThat(cluster.ring().link().exists()).isTrue();
    }

    private static ClusterSimulator started(String policy) {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(policy)).run();
        cluster.startedPods.clear();
        return cluster;
    }

    private static ClusterSimulator changing(String policy, BiFunction<String, Ring, @Nullable Long> keys) {
        return count(started(policy), keys).applySpec(spec("")).run();
    }

    /** @param keys the count of a pod under a ring; null if it still reports that of the previous ring */
    private static ClusterSimulator count(ClusterSimulator cluster, BiFunction<String, Ring, @Nullable Long> keys) {
        return cluster.modifyReports((pod, report) -> {
            Long found = keys.apply(pod, cluster.ring());
            report.siblings = Optional.of(
                    found == null
                            ? new SiblingCount(report.epoch - 1, Map.of())
                            : new SiblingCount(report.epoch, Map.of(3, found)));
        });
    }

    /** Runs the command in the remedy. */
    private static ClusterSimulator acceptLoss(ClusterSimulator cluster) {
        String remedy = cluster.status().blockedBy().stream()
                .filter(blocker -> blocker.check().equals("LossNotConfirmed"))
                .findFirst()
                .orElseThrow()
                .remedy();
        assertThat(remedy).contains(Confirmation.Loss.ANNOTATION + "=siblings:");
        cluster.world.annotate(Confirmation.Loss.ANNOTATION, remedy.substring(remedy.lastIndexOf('=') + 1));
        return cluster.run();
    }

    private static boolean isApplied(Ring ring) {
        return ring.defaults().getConflictResolution().equals("LastWriterWins");
    }
}
