package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.PodSettings;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Covers a KvCluster that is recreated with a different spec over the retained volumes of an earlier one. */
class KeptVolumesTest {
    private static final String ZONES = "{replicas: 3, topology: {zones: [a, b, c]}}";

    private static Plan plan(FakeKubernetes world) {
        return new Planner(PodSettings.of(FakeKubernetes.IMAGE)).plan(world.observe());
    }

    private static List<String> createdStatefulSets(FakeKubernetes world) {
        return plan(world).steps().stream()
                .flatMap(step -> step instanceof Step.Create create && create.desired() instanceof StatefulSet set
                        ? Stream.of(set.getMetadata().getName() + " "
                                + set.getSpec().getReplicas())
                        : Stream.empty())
                .toList();
    }

    private static FakeKubernetes withRetainedZonePvcs(String spec) {
        FakeKubernetes world = FakeKubernetes.justApplied(spec);
        for (String zone : List.of("a", "b", "c")) {
            world.retainedClaim(Names.statefulSet("demo", zone) + "-0", zone);
        }
        return world;
    }

    @Test
    void startsOnlyRetainedPodsWhenSpecOmitsZones() {
        assertThat(createdStatefulSets(withRetainedZonePvcs("{replicas: 3}")))
                .containsExactly(
                        Names.statefulSet("demo", "a") + " 1",
                        Names.statefulSet("demo", "b") + " 1",
                        Names.statefulSet("demo", "c") + " 1");
    }

    @Test
    void startsOnlyRetainedPodsWhenSpecAddsZones() {
        assertThat(createdStatefulSets(FakeKubernetes.justApplied(ZONES)
                        .retainedClaim("demo-0", "")
                        .retainedClaim("demo-1", "")))
                .containsExactly("demo 2");
    }

    @Test
    void remedyNamesTheMatchingTopology() {
        FakeKubernetes world =
                FakeKubernetes.settled(ZONES).withSpec("{replicas: 3}").rememberSpec();
        assertThat(plan(world).waits()).singleElement().satisfies(wait -> {
            assertThat(wait.object()).isEqualTo("spec.topology");
            assertThat(wait.remedy()).contains("Retain", "spec.topology: {zones: [a, b, c]}");
        });
    }

    @Test
    void podsUseThePartitionCountOfTheRing() {
        FakeKubernetes world = FakeKubernetes.settled("{replicas: 3}")
                .withSpec("{replicas: 4, partitions: 128}")
                .rememberSpec();
        Plan plan = plan(world);
        assertThat(plan.waits())
                .filteredOn(wait -> wait.object().equals("spec.partitions"))
                .singleElement()
                .extracting(Wait::remedy)
                .asString()
                .contains("Retain", "spec.partitions: 64");
        assertThat(plan.steps())
                .filteredOn(step -> step instanceof Step.Apply apply && apply.desired() instanceof StatefulSet)
                .singleElement()
                .satisfies(step -> assertThat(((StatefulSet) ((Step.Apply) step).desired())
                                .getSpec()
                                .getTemplate()
                                .getSpec()
                                .getContainers()
                                .getFirst()
                                .getEnv())
                        .contains(new EnvVar("KV_PARTITIONS", "64", null)));
    }

    @Test
    void remedyForEarlierRingDoesNotSuggestDeletion() {
        assertThat(plan(withRetainedZonePvcs("{replicas: 3}").emptyRingMap()).waits())
                .filteredOn(wait -> wait.name().equals("RingOfEarlierCluster"))
                .singleElement()
                .extracting(Wait::remedy)
                .asString()
                .doesNotContain("delete");
    }
}
