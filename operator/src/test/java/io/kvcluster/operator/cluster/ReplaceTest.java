package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.ring.Ring;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers when a store whose volume is lost is replaced and when it is not. */
class ReplaceTest {
    private static final String SIX = "{replicas: 6, partitions: 16}";

    @Test
    void podOnNewPvcReplacesItsLostStore() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX);
        String old = stage.storeOf("demo-4");
        int held = stage.ring().partitionsOf(old).size();
        stage.losePvc("demo-4").run();
        assertReplaced(stage, old, "demo-4");
        assertThat(stage.ring().partitionsOf(stage.storeOf("demo-4"))).hasSize(held);
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.status().phase()).isEqualTo("Ready");
        assertThat(stage.status().operation()).isNull();
        assertThat(stage.world.observe().ringMap().orElseThrow().getMetadata().getAnnotations())
                .containsEntry(Labels.REPLACEMENT_TIMES, FakeKubernetes.NOW.toString());
    }

    @Test
    void aRebuildDoesNotWaitForTheWarmUpOfTheReplacement() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 3, partitions: 16}");
        String old = stage.storeOf("demo-1");

        stage.modifyReports((pod, report) -> report.warmingUp = pod.equals("demo-1"))
                .losePvc("demo-1")
                .run();

        assertThat(stage.ring().member(old)).isEmpty();
        assertThat(stage.ring().partitionsOf(stage.storeOf("demo-1"))).hasSize(16);
    }

    @Test
    void aReplacementWithoutASpareMemberDoesNotBlameTheSpec() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 3, partitions: 16}");
        stage.losePvc("demo-1");
        assertWaitsForPlacement(stage, "wait for the replacement pods");
    }

    private static void assertWaitsForPlacement(ClusterSimulator stage, String remedy) {
        String check = Check.NO_PLACEMENT.text();
        stage.runUntil(now -> now.waits().stream().anyMatch(wait -> wait.startsWith(check)));
        assertThat(stage.status().blockedBy())
                .noneMatch(blocker -> (blocker.message() + blocker.remedy()).contains("correct the spec"))
                .filteredOn(blocker -> blocker.check().equals(check))
                .singleElement()
                .satisfies(blocker -> {
                    assertThat(blocker.object()).isEqualTo("KvCluster/demo");
                    assertThat(blocker.remedy()).startsWith(remedy);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"partitions: 16", "topology: {zones: [a, b, c]}", "mode: SingleLeader"})
    void noStepOfAReplacementAdvisesAChangeOfTheSpec(String setting) {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 3, " + setting + "}");
        String pod = stage.ring().members().getLast().getName();
        String old = stage.storeOf(pod);

        stage.losePvc(pod).runUntil(now -> {
            assertThat(now.status().blockedBy())
                    .noneMatch(blocker -> blocker.remedy().contains("spec"));
            return now.ring().member(old).isEmpty() && now.status().operation() == null;
        });
    }

    @Test
    void waitingForThePodsOfAHigherReplicationFactorDoesNotBlameTheSpec() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 3, partitions: 16}");

        stage.applySpec("{replicas: 5, replicationFactor: 5, partitions: 16}");

        assertWaitsForPlacement(stage, "wait for the new pods");
    }

    @Test
    @Tag("tier2")
    void replacementSurvivesOperatorCrashAtAnyWrite() {
        for (int writes = 0; ; writes++) {
            ClusterSimulator stage = ClusterSimulator.settled(SIX);
            String old = stage.storeOf("demo-4");
            stage.losePvc("demo-4").crashOperatorAfter(writes);
            try {
                stage.run();
                assertThat(writes).isGreaterThan(8);
                return;
            } catch (ClusterSimulator.OperatorCrash _) {
                assertReplaced(stage.restartOperator().run(), old, "demo-4");
            }
        }
    }

    @Test
    void hourlyReplacementLimitSurvivesOperatorRestart() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX).losePvc("demo-4").run();
        String old = stage.storeOf("demo-5");
        stage.losePvc("demo-5").restartOperator().run();
        assertThat(stage.ring().member(old)).isPresent();
        assertThat(stage.waits()).containsExactly("ReplacementsLimited Pod/demo-5");
        stage.world.setTime(FakeKubernetes.NOW.plusSeconds(3601));
        assertReplaced(stage.run(), old, "demo-5");
    }

    @Test
    void replacesOneFailureDomainAtATime() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 20, partitions: 16}");
        String first = stage.storeOf("demo-4");
        String other = IntStream.range(5, 20)
                .mapToObj(i -> "demo-" + i)
                .filter(pod -> Collections.disjoint(
                        stage.ring().partitionsOf(first), stage.ring().partitionsOf(stage.storeOf(pod))))
                .findFirst()
                .orElseThrow();
        String second = stage.storeOf(other);
        stage.losePvc("demo-4").losePvc(other);
        int passes = 0;
        while (stage.ring().member(first).isPresent()
                || stage.ring().member(second).isPresent()) {
            stage.reconcile();
            assertThat(stage.members().stream().filter(member -> member.endsWith("REPLACED")))
                    .hasSizeLessThanOrEqualTo(1);
            assertThat(passes++).as(stage.waitMessages()).isLessThan(200);
        }
    }

    @Test
    void doesNotReplaceTwoLostReplicasOfOnePartition() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 3, partitions: 16}");
        stage.losePvc("demo-1").losePvc("demo-2").run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).contains("MemberHeld Pod/demo-1");
        assertThat(stage.waitMessages()).contains("cannot be replaced");
        assertThat(stage.status().operation().type()).isEqualTo("Replace");
    }

    @Test
    void wipedVolumeIsReplacedOnlyAfterAnnotation() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX);
        String old = stage.storeOf("demo-4");
        stage.wipeVolume("demo-4").run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).containsExactly("StoreLost Pod/demo-4");
        assertThat(stage.waitMessages()).contains(old);
        stage.world.annotate(Labels.REPLACE_STORE, old);
        assertReplaced(stage.run(), old, "demo-4");
        stage.run();
        assertThat(stage.waits()).isEmpty();
    }

    @Test
    void ignoresReplaceAnnotationForLiveStore() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX);
        stage.world.annotate(Labels.REPLACE_STORE, stage.storeOf("demo-4"));
        stage.run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).isEmpty();
    }

    @Test
    void replaceAnnotationReplacesUnreachableStore() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX);
        String old = stage.storeOf("demo-4");
        stage.makeUnreachable("demo-4").run();
        assertThat(stage.ring().epoch())
                .as("an unreachable member is not replaced immediately")
                .isEqualTo(1);
        stage.world.annotate(Labels.REPLACE_STORE, old);
        stage.run();
        assertThat(stage.ring().member(old)).isEmpty();
        assertThat(stage.ring().members()).hasSize(5);
        stage.losePvc("demo-4").makeReachable("demo-4").run();
        assertReplaced(stage, old, "demo-4");
    }

    @Test
    void doesNotReplaceWhileOtherReplicasAreUnhealthy() {
        ClusterSimulator stage =
                ClusterSimulator.settled("{replicas: 3, partitions: 16}").makeUnreachable("demo-0");
        String old = stage.storeOf("demo-1");
        stage.losePvc("demo-1").run();
        assertThat(stage.ring().member(old)).isPresent();
        assertThat(stage.waits()).contains("MemberHeld Pod/demo-1");
        assertThat(stage.waitMessages()).contains("cannot be replaced");
        assertReplaced(stage.makeReachable("demo-0").run(), old, "demo-1");
    }

    @Test
    void doesNotReplaceWhenAllPvcsAreLost() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX);
        stage.pods().forEach(stage::losePvc);
        stage.run();
        stage.world.setTime(FakeKubernetes.NOW.plusSeconds(7200));
        stage.run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).contains("MemberHeld Pod/demo-0");
        assertThat(stage.waitMessages()).contains("only 0 of 6 members are reachable");
        assertThat(stage.status().phase()).isEqualTo("Unavailable");
    }

    @Test
    void doesNotReplaceWhenAllVolumesAreWiped() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX);
        stage.pods().forEach(stage::wipeVolume);
        stage.run();
        stage.world.setTime(FakeKubernetes.NOW.plusSeconds(7200));
        stage.run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).contains("StoreLost Pod/demo-0", "StoreLost Pod/demo-5");
        assertThat(stage.status().phase()).isEqualTo("Unavailable");
    }

    private static void assertReplaced(ClusterSimulator stage, String old, String pod) {
        Ring ring = stage.ring();
        assertThat(ring.member(old)).isEmpty();
        assertThat(ring.member(stage.storeOf(pod)))
                .hasValueSatisfying(member -> assertThat(member.getName()).isEqualTo(pod));
        for (int p = 0; p < ring.partitions(); p++) {
            assertThat(ring.moves(p)).isFalse();
            assertThat(ring.replicas(p)).hasSize(3);
        }
    }
}
