package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that reverting the spec restores the cluster after any edit, including edits during moves and rollouts. Some
 * edits are invalid, because an API server with an older CRD may accept them.
 */
@Tag("slow")
class CorrectableSpecTest {
    private static final int SEEDS = 100;
    private static final List<String> ZONES = List.of("a", "b", "c");

    private interface Edit {
        void apply(Map<String, Object> spec, Random chance);
    }

    /** Valid edits that start moves and rollouts. */
    private static final List<Edit> CHANGES = List.of(
            (spec, chance) -> spec.put("replicas", 3 + chance.nextInt(4)),
            (spec, chance) -> spec.put("replicationFactor", 2 + chance.nextInt(2)),
            (spec, chance) -> spec.put("quorums", Map.of("read", 1 + chance.nextInt(2), "write", 2)),
            (spec, chance) -> spec.put("defaultConsistency", chance.nextBoolean() ? "Quorum" : "All"),
            (spec, chance) -> spec.put(
                    "podTemplate", Map.of("metadata", Map.of("annotations", Map.of("round", chance.nextInt() + "")))));

    /** Edits that pass validation but produce pods that cannot start. */
    private static final List<Edit> IMPOSSIBLE = List.of(
            (spec, _) -> spec.put("image", "missing:1"),
            (spec, _) -> spec.put("podTemplate", requests("cpu", "4000")),
            (spec, _) -> {
                spec.put("image", "missing:2");
                spec.put("replicas", 6);
            },
            (spec, _) -> {
                if (spec.containsKey("topology")) {
                    spec.put("topology", Map.of("zones", List.of("a", "b", "c", "nowhere")));
                    spec.put("replicas", 6);
                }
            });

    /** Edits that violate a validation rule. */
    private static final List<Edit> FORBIDDEN = List.of(
            (spec, _) -> spec.put("replicas", 0),
            (spec, _) -> spec.put("replicas", 2),
            (spec, _) -> spec.put("replicas", 500),
            (spec, _) -> spec.put("replicationFactor", 8),
            (spec, _) -> spec.put("replicationFactor", 0),
            (spec, _) -> spec.put("quorums", Map.of("read", 9)),
            (spec, _) -> spec.put("partitions", 32),
            (spec, _) -> spec.put("partitions", 17),
            (spec, _) -> spec.put("storage", Map.of("size", "1Gi")),
            (spec, _) -> spec.put("storage", Map.of("storageClassName", "no-such-class")),
            (spec, _) -> spec.put("healing", Map.of("downAfter", "1ms")),
            (spec, _) -> spec.put("durability", "Periodic"),
            (spec, _) -> spec.put("conflictResolution", "Custom"),
            (spec, _) -> spec.put("podTemplate", Map.of("nodeSelektor", Map.of("disk", "fast"))),
            (spec, _) -> spec.put("podTemplate", Map.of("spec", Map.of("volumes", List.of(Map.of("name", "data"))))),
            (spec, _) -> {
                if (spec.containsKey("topology")) {
                    spec.put("topology", Map.of("zones", List.of("a", "a", "b")));
                } else {
                    spec.put("topology", Map.of("zones", List.of("a")));
                }
            });

    private static Map<String, Object> requests(String what, String amount) {
        return Map.of(
                "spec",
                Map.of(
                        "containers",
                        List.of(Map.of(
                                "name", "storage-node", "resources", Map.of("requests", Map.of(what, amount))))));
    }

    @Test
    @Tag("lengthy")
    void revertingAnySpecEditRestoresTheCluster() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            check(seed);
        }
    }

    private static void check(int seed) {
        Random chance = new Random(seed);
        Map<String, Object> base = new LinkedHashMap<>(Map.of("replicas", 3 + chance.nextInt(3), "partitions", 16));
        if (chance.nextBoolean()) {
            base.put("topology", Map.of("zones", ZONES));
        }
        ClusterSimulator stage = ClusterSimulator.settled(Serialization.asJson(base));
        List<String> members = stage.members();
        List<String> story = new ArrayList<>();
        try {
            int edits = 1 + chance.nextInt(4);
            for (int i = 0; i < edits; i++) {
                Map<String, Object> spec = new LinkedHashMap<>(base);
                List<List<Edit>> kinds = List.of(CHANGES, IMPOSSIBLE, FORBIDDEN);
                for (int j = 0; j <= chance.nextInt(2); j++) {
                    List<Edit> kind = kinds.get(chance.nextInt(kinds.size()));
                    kind.get(chance.nextInt(kind.size())).apply(spec, chance);
                }
                int passes = chance.nextInt(20);
                story.add(Serialization.asJson(spec) + ", " + passes + " passes");
                stage.applySpec(Serialization.asJson(spec)).reconcileTimes(passes);
                if (chance.nextInt(4) == 0) {
                    story.add("the operator restarts");
                    stage.restartOperator();
                }
            }
            assertRestored(stage.applySpec(Serialization.asJson(base)).run(), members);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed " + seed + ": " + base + " then " + story + " then back; done " + stage.executedSteps, e);
        }
    }

    private static void assertRestored(ClusterSimulator stage, List<String> members) {
        Ring ring = stage.ring();
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.status().phase()).isEqualTo("Ready");
        assertThat(stage.members()).containsExactlyInAnyOrderElementsOf(members);
        assertThat(stage.pods()).hasSize(members.size());
        for (int p = 0; p < ring.partitions(); p++) {
            assertThat(ring.moves(p)).isFalse();
            assertThat(ring.replicas(p)).hasSize(3);
            assertThat(ring.read(p)).isEqualTo(2);
            assertThat(ring.write(p)).isEqualTo(2);
        }
        for (StatefulSet set : stage.world.all(StatefulSet.class)) {
            String made =
                    set.getSpec().getTemplate().getMetadata().getAnnotations().get(Labels.POD_HASH);
            stage.world.observe().pods().values().forEach(pod -> {
                assertThat(pod.isReady()).as(pod.name()).isTrue();
                assertThat(pod.podHash()).isEqualTo(made);
            });
        }
        int before = stage.executedSteps.size();
        stage.reconcileTimes(3);
        assertThat(stage.executedSteps).as("nothing is left to do").hasSize(before);
    }

    /**
     * Checks that each edit in {@code IMPOSSIBLE} really blocks the operator, and that a quorum of pods stays ready.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void unstartablePodBlocksTheChangeAndKeepsQuorum(int kind) {
        Map<String, Object> base = new LinkedHashMap<>(Map.of("replicas", 3, "partitions", 16));
        base.put("topology", Map.of("zones", ZONES));
        ClusterSimulator stage = ClusterSimulator.settled(Serialization.asJson(base));
        Map<String, Object> bad = new LinkedHashMap<>(base);
        IMPOSSIBLE.get(kind).apply(bad, new Random(1));
        stage.applySpec(Serialization.asJson(bad)).run();
        assertThat(stage.waits()).isNotEmpty();
        long ready = stage.world.observe().pods().values().stream()
                .filter(pod -> pod.isReady())
                .count();
        assertThat(ready).as("quorums are kept").isGreaterThanOrEqualTo(2);
    }
}
