package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.operator.resources.PodSettings;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A cluster keeps the default resource requests with which it was created. */
class DefaultRequestsTest {
    private static final String SPEC = "{replicas: 3, partitions: 8, topology: {zones: [a]}}";
    private static final String EARLIER = "{cpu=100m, memory=512Mi}";
    private static final String CURRENT = "{cpu=250m, memory=1Gi}";

    @Test
    void anEarlierClusterKeepsItsRequestsInEveryStatefulSet() {
        ClusterSimulator stage = createdByEarlierRelease().run();
        assertThat(requests(stage)).containsExactly(EARLIER);
        assertThat(stage.startedPods).isEmpty();

        stage.applySpec("{replicas: 4, partitions: 8, topology: {zones: [a, b]}, image: 'node:2'}")
                .run();
        assertThat(requests(stage)).containsExactly(EARLIER, EARLIER);

        stage.world.without(StatefulSet.class);
        assertThat(requests(stage.run())).containsExactly(EARLIER, EARLIER);
    }

    @Test
    void aNewClusterKeepsItsRequestsWhenItsStatefulSetIsRecreated() {
        ClusterSimulator stage = ClusterSimulator.justApplied(SPEC).run();
        assertThat(requests(stage)).containsExactly(CURRENT);

        stage.world.without(StatefulSet.class);
        assertThat(requests(stage.run())).containsExactly(CURRENT);
    }

    private static ClusterSimulator createdByEarlierRelease() {
        ClusterSimulator stage = ClusterSimulator.settled(SPEC);
        PodSettings earlier = PodSettings.of(FakeKubernetes.IMAGE).withEarlierRequests(true);
        stage.world.edit(StatefulSet.class, set -> {
            set.setSpec(NodeStatefulSet.desired(stage.world.cluster(), FakeKubernetes.spec(SPEC), "a", 3, earlier)
                    .getSpec());
            return set;
        });
        return stage;
    }

    private static List<String> requests(ClusterSimulator stage) {
        return stage.world.all(StatefulSet.class).stream()
                .map(set ->
                        set.getSpec().getTemplate().getSpec().getContainers().getFirst())
                .map(container -> new TreeMap<>(container.getResources().getRequests()).toString())
                .toList();
    }
}
