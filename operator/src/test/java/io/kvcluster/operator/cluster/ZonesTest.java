package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.kvcluster.operator.observation.FakeKubernetes;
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
    private static FakeKubernetes unpinnedCluster() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC);
        return world.edit(StatefulSet.class, set -> {
            String zone = set.getMetadata().getLabels().get(Labels.ZONE);
            StatefulSet old = NodeStatefulSet.desired(
                    world.cluster(),
                    world.cluster().getSpec(),
                    zone,
                    1,
                    PodSettings.of(FakeKubernetes.IMAGE).withZonePinning(false));
            return ObjectDiff.withHash(new StatefulSetBuilder(set)
                    .editSpec()
                    .withTemplate(old.getSpec().getTemplate())
                    .endSpec()
                    .build());
        });
    }

    /** Returns the zones whose StatefulSets the plan pins to their zone. */
    private static List<String> pinnedZones(FakeKubernetes world) {
        return new Planner(PodSettings.of(FakeKubernetes.IMAGE))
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

    private static List<String> waits(FakeKubernetes world) {
        return new Planner(PodSettings.of(FakeKubernetes.IMAGE))
                .plan(world.observe()).waits().stream()
                        .map(wait -> wait.name() + " " + wait.object())
                        .toList();
    }

    private static FakeKubernetes withPodBInZone(String zoneOfB) {
        FakeKubernetes world = unpinnedCluster();
        world.lookup().zone("m1", "a").zone("m2", zoneOfB).zone("m3", "c");
        return world.scheduleOn(Names.statefulSet("demo", "a") + "-0", "m1")
                .scheduleOn(POD_B, "m2")
                .scheduleOn(Names.statefulSet("demo", "c") + "-0", "m3");
    }

    @Test
    void pinsPodsThatRunInTheirZone() {
        assertThat(pinnedZones(withPodBInZone("b"))).containsExactly("a", "b", "c");
        assertThat(waits(withPodBInZone("b"))).isEmpty();
    }

    @Test
    void podInWrongZoneIsReportedAndPinnedOnlyAfterPvcDeletion() {
        FakeKubernetes world = withPodBInZone("a");
        assertThat(waits(world)).containsExactly("WrongZone Pod/" + POD_B);
        assertThat(pinnedZones(world)).containsExactly("a", "c");
        world.claim(
                POD_B,
                claim -> new PersistentVolumeClaimBuilder(claim)
                        .editMetadata()
                        .withDeletionTimestamp("2026-03-01T12:00:00Z")
                        .endMetadata()
                        .build());
        assertThat(pinnedZones(world))
                .as("the PVC is being deleted, so the next volume can be created in the right zone")
                .containsExactly("a", "b", "c");
    }

    @Test
    void reportsUnknownZonesAndPinsNothing() {
        assertThat(pinnedZones(unpinnedCluster())).isEmpty();
        assertThat(waits(unpinnedCluster())).hasSize(3).allMatch(wait -> wait.startsWith("ZoneUnknown StatefulSet/"));
    }
}
