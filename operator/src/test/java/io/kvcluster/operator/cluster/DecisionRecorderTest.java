package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.kvcluster.crd.Blocker;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.ring.change.DrainProof;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks which decisions become Kubernetes events. */
@EnableKubernetesMockClient(crud = true, https = false)
class DecisionRecorderTest {
    private final KvCluster cluster =
            FakeKubernetes.justApplied("{replicas: 3}").cluster();
    private KubernetesClient client;
    private DecisionRecorder decisions;

    @BeforeEach
    void start() {
        decisions =
                new DecisionRecorder(client, () -> FakeKubernetes.NOW, new OperatorMetrics(new PrometheusRegistry()));
    }

    @Test
    void rollingRestartWarnsOnlyAboutRealObstacles() {
        for (Check check : List.of(
                Check.TEMPLATE_NOT_APPLIED, Check.POD_RESTARTING, Check.PREVIOUS_POD_CATCHING_UP, Check.QUORUM_RULE)) {
            decisions.waitStarted(cluster, new Wait(check, "Pod/demo-0", "cause", "remedy"));
        }
        assertThat(events()).extracting(Event::getReason).containsExactly("QuorumRule");
    }

    @Test
    void terminatingPvcIsNoWarning() {
        FakeKubernetes world = FakeKubernetes.started("{replicas: 3}").podGone("demo-2");
        world.lookup().failPodCreation("demo", "create Pod demo-2 failed error: pvc data-demo-2 is being deleted");
        List<Wait> waits = new ArrayList<>();
        PodProblems.plan(world.observe(), waits);
        decisions.waitStarted(cluster, waits.getFirst());
        assertThat(events()).isEmpty();
        assertThat(waits.getFirst().remedy()).contains("old PVC is gone").doesNotContain("spec.");
    }

    @Test
    void outdatedDrainProofIsNoWarningButALaterObstacleIs() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 4, partitions: 8}")
                .modifyReports(
                        (_, report) -> report.drain = Optional.of(new DrainProof(report.storeId, 1, 1, 0, 0, 0)));
        stage.applySpec("{replicas: 3, partitions: 8}").run();
        Blocker outdated = stage.status().blockedBy().getFirst();
        decisions.waitStarted(cluster, waitOf(outdated));
        assertThat(events()).isEmpty();
        assertThat(outdated.message()).contains("demo-3", "must report again");
        assertThat(outdated.remedy()).doesNotContain("missing members");

        stage.modifyReports((_, report) -> report.holds(0, 1)).run();
        Wait obstacle = waitOf(stage.status().blockedBy().getFirst());
        assertThat(obstacle.matches(outdated)).isTrue();
        assertThat(obstacle.wasReportedAs(outdated)).isFalse();
        assertThat(waitOf(outdated).wasReportedAs(outdated)).isTrue();
        decisions.waitStarted(cluster, obstacle);
        assertThat(events()).extracting(Event::getReason).containsExactly("MemberHeld");
    }

    @Test
    void updateEventDoesNotMentionTheHashAnnotation() {
        StatefulSet set = new StatefulSetBuilder()
                .withNewMetadata()
                .withName("demo")
                .endMetadata()
                .build();
        decisions.stepSucceeded(cluster, new Step.Apply(set, ".metadata.annotations.kvcluster.io/desired-hash"));
        decisions.stepSucceeded(cluster, new Step.Apply(set, ".spec.replicas"));
        assertThat(events())
                .extracting(Event::getMessage)
                .containsExactlyInAnyOrder(
                        "update StatefulSet/demo: its desired spec or template changed",
                        "update StatefulSet/demo: .spec.replicas differs");
    }

    private static Wait waitOf(Blocker blocker) {
        assertThat(blocker.check()).isEqualTo("MemberHeld");
        return new Wait(Check.MEMBER_HELD, blocker.object(), blocker.message(), blocker.remedy());
    }

    private List<Event> events() {
        return client.v1().events().inNamespace("ns").list().getItems();
    }
}
