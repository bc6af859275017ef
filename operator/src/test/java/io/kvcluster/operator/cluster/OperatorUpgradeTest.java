package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A new operator version may generate a different pod template. The template applies to pods that start for other
 * reasons; no pod is restarted for it.
 */
class OperatorUpgradeTest {
    private static final String THREE = "{replicas: 3, partitions: 16}";
    private static final String SIX = "{replicas: 6, partitions: 16}";
    private static final String NEWER = "storage-node:newer";
    private static final String SYNC_OPTIONS = "argocd.argoproj.io/sync-options";

    /** Two processes of release fe2e5f74 computed these hashes for the same spec. */
    @ParameterizedTest
    @ValueSource(strings = {"8ce4458039d1bc7d", "915488e27c5dd0d5"})
    void theOrderOfTheResourcesRestartsNoPod(String hash) {
        ClusterSimulator cluster = ClusterSimulator.settled(
                "{resources: {requests: {cpu: '1', memory: 2Gi}, limits: {cpu: '2', memory: 2Gi}}}");
        cluster.pods().forEach(pod -> cluster.world.podHash(pod, hash));

        assertThat(cluster.restartOperator().run().startedPods).isEmpty();
    }

    @Test
    void upgradeUpdatesTemplateWithoutRestartingPods() {
        ClusterSimulator stage =
                ClusterSimulator.settled(THREE).upgradeOperator(NEWER).run();
        assertThat(image(stage)).isEqualTo(NEWER);
        assertThat(stage.startedPods).isEmpty();
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.status().phase()).isEqualTo("Ready");
        assertThat(stage.ring().epoch()).isEqualTo(1);
    }

    @Test
    void theSameVersionWithTheSameSpecWritesNothing() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE).run();
        stage.executedSteps.clear();
        stage.restartOperator().run();
        assertThat(stage.executedSteps)
                .allMatch(step -> step.startsWith("push ring epoch"), "only the ring is given once more");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 6, 10, 15, 20})
    @Tag("tier2")
    void upgradeDuringMovesRestartsNoPod(int passes) {
        ClusterSimulator up = ClusterSimulator.settled(THREE)
                .applySpec(SIX)
                .reconcileTimes(passes)
                .upgradeOperator(NEWER)
                .run();
        assertThat(up.startedPods).containsExactlyInAnyOrder("demo-3", "demo-4", "demo-5");
        assertThat(up.ring().members()).hasSize(6);
        ClusterSimulator down = ClusterSimulator.settled(SIX)
                .applySpec(THREE)
                .reconcileTimes(passes)
                .upgradeOperator(NEWER)
                .run();
        assertThat(down.startedPods).isEmpty();
        assertThat(down.pods()).hasSize(3);
    }

    @Test
    void nextPodSpecChangeRestartsAllPods() {
        ClusterSimulator stage =
                ClusterSimulator.settled(THREE).upgradeOperator(NEWER).run();
        stage.applySpec("{replicas: 3, partitions: 16, podTemplate: {metadata: {annotations: {round: two}}}}")
                .run();
        assertThat(stage.startedPods).containsExactlyInAnyOrder("demo-0", "demo-1", "demo-2");
        assertThat(stage.waits()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                             | Prune=false,Delete=false
            ServerSideApply=true           | ServerSideApply=true,Prune=false,Delete=false
            'Replace=false, Prune=confirm' | 'Replace=false, Prune=confirm,Delete=false'
            """)
    void existingVolumesAreProtectedFromArgoCdAndNoPodRestarts(String before, String after) {
        for (String spec : List.of(THREE, "{replicas: 3, partitions: 16, stopped: true}")) {
            ClusterSimulator stage =
                    ClusterSimulator.settled(THREE).applySpec(spec).run();
            stage.world.claim(
                    "demo-1",
                    claim -> claim.edit()
                            .editMetadata()
                            .withAnnotations(before.isEmpty() ? Map.<String, String>of() : Map.of(SYNC_OPTIONS, before))
                            .endMetadata()
                            .build());
            stage.executedSteps.clear();
            stage.run();
            assertThat(stage.world.claims().get("data-demo-1").getMetadata().getAnnotations())
                    .containsEntry(SYNC_OPTIONS, after)
                    .containsEntry("argocd.argoproj.io/compare-options", "IgnoreExtraneous");
            assertThat(stage.executedSteps).singleElement().asString().contains("data-demo-1");
            assertThat(stage.startedPods).isEmpty();
        }
    }

    private static String image(ClusterSimulator stage) {
        return stage.world
                .all(StatefulSet.class)
                .getFirst()
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst()
                .getImage();
    }
}
