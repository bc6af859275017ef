package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Covers when an unreachable member is replaced and when it is not. */
class DownMembersTest {
    private static final String FOUR = "{replicas: 4, partitions: 16, healing: {downAfter: 5s, replaceAfter: 10s}}";
    private static final String THREE = "{replicas: 3, partitions: 16, healing: {downAfter: 5s, replaceAfter: 10s}}";
    private static final Instant OVERDUE = FakeKubernetes.NOW.plusSeconds(10);

    @Test
    void replacesUnreachableMemberAfterReplaceAfter() {
        ClusterSimulator stage =
                ClusterSimulator.settled(FOUR).makeUnreachable("demo-3").run();
        String old = stage.storeOf("demo-3");
        assertThat(stage.ring().epoch())
                .as("no replacement before replaceAfter has passed")
                .isEqualTo(1);
        stage.world.setTime(OVERDUE);
        stage.run();
        assertReplaced(stage, old);
        assertThat(stage.waits()).containsExactly("WaitingForMembers KvCluster/demo");
        assertThat(stage.status().ring().underReplicatedPartitions()).isZero();
    }

    @Test
    void replacedMemberRejoinsWhenItReturns() {
        ClusterSimulator stage =
                ClusterSimulator.settled(FOUR).makeUnreachable("demo-3").run();
        stage.world.setTime(OVERDUE);
        stage.run().makeReachable("demo-3").run();
        Ring ring = stage.ring();
        assertThat(stage.members()).contains("demo-3 NORMAL").hasSize(4);
        assertThat(ring.partitionsOf(stage.storeOf("demo-3"))).hasSizeBetween(11, 13);
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.status().operation()).isNull();
    }

    @Test
    void memberStaysIfItReturnsBeforeReplacementFinishes() {
        ClusterSimulator stage =
                ClusterSimulator.settled(FOUR).makeUnreachable("demo-3").run();
        String old = stage.storeOf("demo-3");
        stage.world.setTime(OVERDUE);
        while (!stage.members().contains("demo-3 REPLACED")) {
            stage.reconcile();
        }
        stage.makeReachable("demo-3").run();
        assertThat(stage.members()).contains("demo-3 NORMAL").hasSize(4);
        assertThat(stage.ring().member(old)).isPresent();
    }

    @Test
    @Tag("tier2")
    void replacementSurvivesOperatorCrashAtAnyWrite() {
        for (int writes = 0; ; writes++) {
            ClusterSimulator stage =
                    ClusterSimulator.settled(FOUR).makeUnreachable("demo-3").run();
            String old = stage.storeOf("demo-3");
            stage.world.setTime(OVERDUE);
            try {
                stage.crashOperatorAfter(writes).run();
                assertThat(writes).isGreaterThan(5);
                return;
            } catch (ClusterSimulator.OperatorCrash _) {
                stage.restartOperator().makeUnreachable("demo-3").run();
                assertReplaced(stage, old);
            }
        }
    }

    @Test
    void restartedOperatorWaitsDownAfterBeforeReplacing() {
        ClusterSimulator stage =
                ClusterSimulator.settled(FOUR).makeUnreachable("demo-3").run();
        stage.world.nodes().watchedSince(FakeKubernetes.NOW.plusSeconds(3600));
        stage.world.setTime(FakeKubernetes.NOW.plusSeconds(3604));
        stage.run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        stage.world.setTime(FakeKubernetes.NOW.plusSeconds(3605));
        stage.run();
        assertReplaced(stage, stage.storeOf("demo-3"));
    }

    @Test
    void doesNotReplaceWithoutASpareMember() {
        ClusterSimulator stage =
                ClusterSimulator.settled(THREE).makeUnreachable("demo-2").run();
        stage.world.setTime(OVERDUE);
        stage.run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).containsExactly("NowhereToMove Pod/demo-2");
        assertThat(stage.status().operation()).isNull();
        stage.makeReachable("demo-2").run();
        assertThat(stage.waits()).isEmpty();
    }

    /**
     * With these quorums, the member may hold the only replica of an acknowledged write, or may still acknowledge
     * writes alone.
     */
    @ParameterizedTest
    @CsvSource({
        "3, 1, the copy needs 3 sources",
        "3, 2, the copy needs 3 sources",
        "3, 3, the copy needs 3 sources",
        "1, 3, 2 of 3 required stores"
    })
    void waitsForMemberWhenQuorumsNeedAllReplicas(int read, int write, String why) {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 4, partitions: 16, quorums: {read: " + read
                        + ", write: " + write + "}, healing: {downAfter: 5s, replaceAfter: 10s}}")
                .makeUnreachable("demo-3")
                .run();
        String old = stage.storeOf("demo-3");
        stage.world.setTime(OVERDUE);
        stage.run();
        assertThat(stage.ring().member(old)).isPresent();
        assertThat(stage.status().operation().blockedBy()).contains(why);
        stage.makeReachable("demo-3").run();
        assertThat(stage.members()).contains("demo-3 NORMAL").hasSize(4);
        assertThat(stage.waits()).isEmpty();
    }

    @Test
    void doesNotReplaceWithoutAReachableMajority() {
        ClusterSimulator stage = ClusterSimulator.settled(FOUR)
                .makeUnreachable("demo-0", "demo-1", "demo-2", "demo-3")
                .run();
        stage.world.setTime(OVERDUE);
        stage.run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        stage.makeReachable("demo-0", "demo-1").run();
        assertThat(stage.ring().epoch())
                .as("half of the members is not a majority")
                .isEqualTo(1);
        stage.makeReachable("demo-2", "demo-3").run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).isEmpty();
    }

    @Test
    void doesNotReplaceWipedVolumeAfterReplaceAfter() {
        ClusterSimulator stage =
                ClusterSimulator.settled(FOUR).wipeVolume("demo-3").run();
        stage.world.setTime(OVERDUE);
        stage.run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).containsExactly("StoreLost Pod/demo-3");
    }

    @Test
    void smallClusterReplacesOneMemberPerHour() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 6, partitions: 16, healing: {replaceAfter: 10s}}")
                .makeUnreachable("demo-5")
                .run();
        stage.world.setTime(OVERDUE);
        stage.run().makeUnreachable("demo-4").run();
        String second = stage.storeOf("demo-4");
        stage.world.setTime(FakeKubernetes.NOW.plusSeconds(30));
        stage.run();
        assertThat(stage.waits()).contains("ReplacementsLimited Pod/demo-4");
        assertThat(stage.ring().member(second)).isPresent();
        stage.world.setTime(FakeKubernetes.NOW.plusSeconds(3700));
        stage.run();
        assertReplaced(stage, second);
    }

    @Test
    void doesNotReplaceMemberThatPeersCanReach() {
        ClusterSimulator stage =
                ClusterSimulator.settled(FOUR).cutOffFromOperator("demo-1").run();
        stage.world.setTime(OVERDUE);
        stage.run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).containsExactly("OperatorCutOff Pod/demo-1");
        assertThat(stage.waitMessages()).contains("demo-0 can reach it");
        assertThat(stage.makeReachable("demo-1").run().waits()).isEmpty();
    }

    @Test
    void replacesUnreachableZoneOneMemberPerHour() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 9, partitions: 16, healing: {replaceAfter: 10s},"
                + " topology: {key: topology.kubernetes.io/zone, zones: [a, b, c]}}");
        String[] zone = stage.ring().members().stream()
                .filter(member -> member.getZone().equals("b"))
                .map(Member::getName)
                .toArray(String[]::new);
        assertThat(zone).hasSize(3);
        stage.makeUnreachable(zone).run();
        stage.world.setTime(OVERDUE);
        stage.run();
        assertThat(stage.members().stream().filter(member -> member.endsWith("REPLACED")))
                .hasSize(1);
        assertThat(stage.waits()).contains("ReplacementsLimited Pod/" + zone[1]);
        for (int hour = 1; hour <= 2; hour++) {
            stage.world.setTime(OVERDUE.plusSeconds(3700L * hour));
            stage.run();
        }
        assertThat(stage.ring().members())
                .hasSize(6)
                .noneMatch(member -> member.getZone().equals("b"));
        for (int p = 0; p < stage.ring().partitions(); p++) {
            assertThat(stage.ring().replicas(p)).hasSize(3);
        }
    }

    private static void assertReplaced(ClusterSimulator stage, String store) {
        Ring ring = stage.ring();
        assertThat(ring.member(store)).isEmpty();
        for (int p = 0; p < ring.partitions(); p++) {
            assertThat(ring.moves(p)).isFalse();
            assertThat(ring.replicas(p)).hasSize(3);
        }
    }
}
