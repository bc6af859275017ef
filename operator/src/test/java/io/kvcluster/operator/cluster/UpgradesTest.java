package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvcluster.operator.nodeadmin.NodeReport.Phase;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.ring.ProtocolLevel;
import org.junit.jupiter.api.Test;

class UpgradesTest {
    private static final String OLD = "{partitions: 8, image: old}";
    private static final String NEW = "{partitions: 8, image: new}";

    private static ClusterSimulator cluster(String spec) {
        ClusterSimulator cluster =
                withOldProtocol(ClusterSimulator.justApplied(spec), 17).run();
        cluster.startedPods.clear();
        return cluster;
    }

    /** The pods with the image "old" report this protocol. */
    private static ClusterSimulator withOldProtocol(ClusterSimulator cluster, int protocol) {
        return cluster.modifyReports((pod, report) -> {
            if ("old".equals(cluster.images.get(pod))) {
                report.protocol = protocol;
            }
        });
    }

    private static String image(PodSpec pod) {
        return pod.getContainers().getFirst().getImage();
    }

    @Test
    void theRingRecordsTheLevelOnlyOnceEveryMemberIsUpgraded() {
        ClusterSimulator cluster = cluster(OLD);
        assertThat(cluster.ring().table().getProtocol())
                .as("the previous release rejects the field")
                .isZero();

        cluster.applySpec(NEW).runUntil(each -> each.startedPods.size() == 3);
        assertThat(cluster.ring().level()).isEqualTo(ProtocolLevel.OLDEST);

        assertThat(cluster.run().ring().level()).isEqualTo(ProtocolLevel.NEWEST);
        assertThat(cluster.waits()).isEmpty();
    }

    @Test
    void anUnfinishedRolloutCanBeReverted() {
        ClusterSimulator cluster = cluster(OLD);
        cluster.applySpec(NEW).runUntil(each -> each.startedPods.size() == 3);

        cluster.applySpec(OLD).run();

        assertThat(cluster.ring().level()).isEqualTo(ProtocolLevel.OLDEST);
        assertThat(cluster.waits()).isEmpty();
    }

    @Test
    void aMemberThatIsDownKeepsTheLevel() {
        ClusterSimulator cluster = cluster(OLD).makeUnreachable("demo-1");

        assertThat(withOldProtocol(cluster, 18).run().ring().level()).isEqualTo(ProtocolLevel.OLDEST);
    }

    @Test
    void aDowngradeStopsAtTheFirstPodAndCanBeReverted() {
        ClusterSimulator cluster = cluster(NEW);
        cluster.modifyReports((pod, report) -> {
            if (cluster.startedPods.contains(pod)) {
                report.protocol = 17;
                report.phase = Phase.FAILED;
            }
        });

        cluster.applySpec(OLD).run();
        assertThat(cluster.startedPods).hasSize(1);
        assertThat(cluster.waitMessages()).contains("supports peer protocol 17, but the cluster needs 18");

        assertThat(withOldProtocol(cluster, 17).applySpec(NEW).run().waits()).isEmpty();
    }

    @Test
    void aPodOfThePreviousReleaseDoesNotJoinAnUpgradedCluster() {
        ClusterSimulator cluster =
                cluster(NEW).modifyReports((pod, report) -> report.protocol = pod.equals("demo-3") ? 17 : 18);

        cluster.applySpec("{partitions: 8, image: new, replicas: 4}").run();

        assertThat(cluster.ring().members()).hasSize(3);
        assertThat(cluster.waits()).contains("UnsupportedRelease Pod/demo-3");
    }

    @Test
    void anOlderClusterKeepsItsPodsAndTemplateUntilItIsStopped() {
        ClusterSimulator cluster = withOldProtocol(cluster(OLD), 14).run();

        cluster.applySpec(NEW).run();
        assertThat(cluster.startedPods).isEmpty();
        assertThat(cluster.world.observe().statefulSets())
                .extracting(set -> image(set.getSpec().getTemplate().getSpec()))
                .containsExactly("old");
        assertThat(cluster.waits()).containsExactly("UnsupportedRelease Pod/demo-0");
        assertThat(cluster.status().blockedBy().getFirst().remedy()).contains("to 1.0.0 first", "spec.stopped");

        cluster.applySpec("{partitions: 8, image: new, stopped: true}")
                .run()
                .applySpec(NEW)
                .run();
        assertThat(cluster.ring().level()).isEqualTo(ProtocolLevel.NEWEST);
        assertThat(cluster.waits()).isEmpty();
    }

    @Test
    void aNewOperatorChangesNoTemplateBeforeAPodHasReported() {
        ClusterSimulator cluster = cluster(OLD);
        cluster.world.nodes().hideWatches(true);

        Plan plan = new Planner(PodSettings.of("new"))
                .plan(cluster.world.withSpec(NEW).rememberSpec().observe());

        assertThat(plan.steps()).isEmpty();
        assertThat(plan.waits()).anyMatch(wait -> wait.check() == Check.RELEASE_UNKNOWN);
    }

    @Test
    void aNewClusterOfAnOlderBuildGetsNoRingUntilItsImageIsCorrected() {
        ClusterSimulator cluster =
                withOldProtocol(ClusterSimulator.justApplied(OLD), 14).run();
        assertThat(cluster.written()).isEmpty();
        assertThat(cluster.waits()).containsExactly("UnsupportedRelease Pod/demo-0");

        assertThat(cluster.applySpec(NEW).run().ring().level()).isEqualTo(ProtocolLevel.NEWEST);
    }
}
