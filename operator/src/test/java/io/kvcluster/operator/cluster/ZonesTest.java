package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.kvcluster.operator.observation.World;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.operator.resources.ObjectDiff;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.resources.ZoneAffinity;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Covers pods that an older operator version allowed to run outside their zone because of a user-defined node affinity.
 */
class ZonesTest {
    private static final String KEY = "topology.kubernetes.io/zone";
    private static final String SPEC = """
            {replicas: 3, topology: {zones: [a, b, c]}, podTemplate: {spec: {affinity: {nodeAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [
                {matchExpressions: [{key: disk, operator: In, values: [ssd]}]}]}}}}}}
            """;
    private static final String POD_B = Names.statefulSet("demo", "b") + "-0";

    /** Returns a cluster whose StatefulSets are not pinned to their zones, as the older version created them. */
    private static World older() {
        World world = World.settled(SPEC);
        return world.edit(StatefulSet.class, set -> {
            String zone = set.getMetadata().getLabels().get(Labels.ZONE);
            StatefulSet old = NodeStatefulSet.desired(
                    world.cluster(),
                    world.cluster().getSpec(),
                    zone,
                    1,
                    PodSettings.of(World.IMAGE).withZonePinning(false));
            return ObjectDiff.withHash(new StatefulSetBuilder(set)
                    .editSpec()
                    .withTemplate(old.getSpec().getTemplate())
                    .endSpec()
                    .build());
        });
    }

    /** Returns the zones whose StatefulSets the plan pins to their zone. */
    private static List<String> held(World world) {
        return new Planner(PodSettings.of(World.IMAGE))
                .plan(world.observe()).steps().stream()
                        .flatMap(step -> step instanceof Step.Apply apply
                                        && apply.desired() instanceof StatefulSet set
                                        && ZoneAffinity.isPinned(
                                                set.getSpec().getTemplate().getSpec(),
                                                KEY,
                                                set.getMetadata().getLabels().get(Labels.ZONE))
                                ? Stream.of(set.getMetadata().getLabels().get(Labels.ZONE))
                                : Stream.empty())
                        .toList();
    }

    private static List<String> told(World world) {
        return new Planner(PodSettings.of(World.IMAGE))
                .plan(world.observe()).waits().stream()
                        .map(wait -> wait.name() + " " + wait.object())
                        .toList();
    }

    private static World where(String zoneOfB) {
        World world = older();
        world.site().zone("m1", "a").zone("m2", zoneOfB).zone("m3", "c");
        return world.machine(Names.statefulSet("demo", "a") + "-0", "m1")
                .machine(POD_B, "m2")
                .machine(Names.statefulSet("demo", "c") + "-0", "m3");
    }

    @Test
    void podsInTheirZoneAreHeldThere() {
        assertThat(held(where("b"))).containsExactly("a", "b", "c");
        assertThat(told(where("b"))).isEmpty();
    }

    @Test
    void aPodInAnotherZoneIsToldAndCanComeBackToItsVolume() {
        World world = where("a");
        assertThat(told(world)).containsExactly("WrongZone Pod/" + POD_B);
        assertThat(held(world)).containsExactly("a", "c");
        world.claim(
                POD_B,
                claim -> new PersistentVolumeClaimBuilder(claim)
                        .editMetadata()
                        .withDeletionTimestamp("2026-03-01T12:00:00Z")
                        .endMetadata()
                        .build());
        assertThat(held(world))
                .as("the PVC is being deleted, so the next volume can be created in the right zone")
                .containsExactly("a", "b", "c");
    }

    @Test
    void whereNobodyKnowsTheMachinesThatIsTold() {
        assertThat(held(older())).isEmpty();
        assertThat(told(older())).hasSize(3).allMatch(wait -> wait.startsWith("ZoneUnknown StatefulSet/"));
    }
}
