package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.Operation;
import io.kvcluster.operator.nodeadmin.NodeReport.Load;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.ReportBuilder;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DrainProof;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * End-to-end planning of changes to the member count and the replication factor. {@link ClusterSimulator} checks each write
 * against its safety rules.
 */
@Tag("slow")
class ScaleTest {
    private static final String THREE = "{replicas: 3, partitions: 32}";
    private static final String SIX = "{replicas: 6, partitions: 32}";
    private static final String THREE_DELETE = "{replicas: 3, partitions: 32, storage: {reclaim: Delete}}";
    private static final String SIX_DELETE = "{replicas: 6, partitions: 32, storage: {reclaim: Delete}}";
    private static final int MAX_WRITES = 400;

    @Test
    void scaleUpAddsPodsThenMembersThenMovesPartitions() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE).applySpec(SIX).run();
        assertSettled(stage, 6, 3);
        assertThat(stage.drainedLabels()).isEmpty();
        assertThat(stage.status().operation()).isNull();
        int grown = indexOf(stage, "update StatefulSet/demo");
        assertThat(grown).isLessThan(indexOf(stage, "demo-3 joins with store " + stage.storeOf("demo-3")));
    }

    /** The writes of a moving partition would otherwise wait for cold nodes. */
    @Test
    void partitionsMoveToNewMembersOnlyAfterTheirWarmUp() {
        Set<String> cold = new TreeSet<>(Set.of("demo-3", "demo-4", "demo-5"));
        ClusterSimulator stage = ClusterSimulator.settled(THREE)
                .modifyReports((pod, report) -> report.warmingUp = cold.contains(pod))
                .applySpec(SIX)
                .run();
        assertThat(stage.members()).hasSize(6);
        assertThat(stage.executedSteps).noneMatch(step -> step.contains("starts moving"));
        assertThat(stage.status().operation().blockedBy()).endsWith(", a target replica, is warming up");

        cold.clear();
        assertSettled(stage.run(), 6, 3);
    }

    /** The single copy could serve before, but a move needs a quorum of the target replicas too. */
    @Test
    void partitionsMoveToNewMembersOnlyOnceTheyAreConnected() {
        AtomicBoolean connected = new AtomicBoolean();
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 1, replicationFactor: 1, partitions: 32}")
                .modifyReports((pod, report) ->
                        report.peers.replaceAll((peer, up) -> up && (connected.get() || peer.equals(report.storeId))))
                .applySpec(THREE)
                .run();
        assertThat(stage.members()).hasSize(3);
        assertThat(stage.executedSteps).noneMatch(step -> step.contains("starts moving"));
        assertThat(stage.status().phase()).isNotEqualTo("Unavailable");
        assertThat(stage.status().operation().blockedBy())
                .endsWith(", a target replica, is not connected to most of the other members");

        connected.set(true);
        assertSettled(stage.run(), 3, 3);
    }

    /**
     * Once a member has the new ring, its writes wait for the target replicas, which respond only after they have that
     * ring too.
     */
    @Test
    void pushesRingToMoveTargetsFirst() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE).applySpec(SIX).run();
        int begun = indexOf(stage, "starts moving");
        List<String> given = stage.executedSteps.subList(begun, stage.executedSteps.size()).stream()
                .filter(step -> step.startsWith("push ring epoch"))
                .limit(2)
                .toList();
        assertThat(given.getFirst()).endsWith(" to demo-3, demo-4, demo-5");
        assertThat(given.getLast()).endsWith(" to demo-0, demo-1, demo-2");
    }

    @Test
    void scaleDownMovesPartitionsThenRemovesMembersThenPods() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX).applySpec(THREE).run();
        assertSettled(stage, 3, 3);
        assertThat(stage.drainedLabels()).containsOnlyKeys("data-demo-3", "data-demo-4", "data-demo-5");
        assertThat(stage.world.all(PersistentVolumeClaim.class)).as("retained").hasSize(6);
        int left = indexOf(stage, "is drained and leaves the ring");
        assertThat(indexOf(stage, "mark PersistentVolumeClaim/data-demo-5")).isLessThan(left);
        assertThat(left).isLessThan(indexOf(stage, "scale down StatefulSet/demo from 6 to 3"));
    }

    @Test
    void scaleDownRemovesHighestOrdinalOfLargestZone() {
        ClusterSimulator stage =
                ClusterSimulator.settled("{replicas: 7, partitions: 32, topology: {zones: [a, b, c]}}");
        String a = Names.statefulSet("demo", "a");
        String b = Names.statefulSet("demo", "b");
        String c = Names.statefulSet("demo", "c");
        stage.applySpec("{replicas: 5, partitions: 32, topology: {zones: [a, b, c]}}")
                .run();
        assertThat(new TreeSet<>(stage.pods()))
                .hasSize(5)
                .doesNotContain(a + "-2")
                .contains(a + "-0", b + "-0", c + "-0");
        assertThat(stage.ring().members()).hasSize(5);
    }

    @Test
    void deletesPvcsOfRemovedMembersWithReclaimDelete() {
        ClusterSimulator stage =
                ClusterSimulator.settled(SIX_DELETE).applySpec(THREE_DELETE).run();
        assertSettled(stage, 3, 3);
        assertThat(stage.world.all(PersistentVolumeClaim.class))
                .extracting(claim -> claim.getMetadata().getName())
                .containsExactlyInAnyOrder("data-demo-0", "data-demo-1", "data-demo-2");
        assertSettled(stage.applySpec(SIX_DELETE).run(), 6, 3);
    }

    @Test
    void podOnRetainedPvcRejoinsAndLosesDrainedLabel() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX);
        String store = stage.storeOf("demo-5");
        stage.applySpec(THREE).run().applySpec(SIX).run();
        assertSettled(stage, 6, 3);
        assertThat(stage.storeOf("demo-5")).isEqualTo(store);
        assertThat(stage.ring().member(store))
                .hasValueSatisfying(member -> assertThat(member.getIndex())
                        .as("a member index is never reused")
                        .isGreaterThan(5));
        assertThat(stage.drainedLabels()).isEmpty();
        assertSettled(stage.applySpec(THREE).run(), 3, 3);
    }

    @Test
    void changesReplicationFactorAndQuorums() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 5, partitions: 32}");
        stage.applySpec("{replicas: 5, replicationFactor: 5, partitions: 32, quorums: {read: 2, write: 4}}")
                .run();
        assertSettled(stage, 5, 5);
        assertThat(stage.ring().read(7)).isEqualTo(2);
        assertThat(stage.ring().write(7)).isEqualTo(4);
        stage.applySpec("{replicas: 5, replicationFactor: 2, partitions: 32}").run();
        assertSettled(stage, 5, 2);
    }

    @Test
    void addedZoneGetsTheNewMembers() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 4, partitions: 32, topology: {zones: [a, b]}}");
        stage.applySpec("{replicas: 6, partitions: 32, topology: {zones: [a, b, c]}}")
                .run();
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.pods()).hasSize(6).contains(Names.statefulSet("demo", "c") + "-1");
        assertThat(stage.ring().members()).hasSize(6);
    }

    @Test
    void operationReportsProgressAndStartTime() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE).applySpec(SIX);
        List<Operation> told = new ArrayList<>();
        while (stage.reconcile() || told.isEmpty() || stage.status().operation() != null) {
            Optional.ofNullable(stage.status().operation()).ifPresent(told::add);
            stage.world.setTime(FakeKubernetes.NOW.plusSeconds(told.size()));
        }
        assertThat(told).extracting(Operation::type).containsOnly("ScaleUp");
        assertThat(told).extracting(Operation::since).containsOnly("2026-03-01T12:00:00Z");
        assertThat(told).extracting(Operation::copiesDone).isSorted().endsWith(48);
        assertThat(told).anySatisfy(now -> {
            assertThat(now.partitionsMoving()).isPositive();
            assertThat(now.copiesTotal()).isEqualTo(48);
            assertThat(now.bytesLeft()).isBetween(48 * 10_000L, 48 * 31_250L);
        });
        assertThat(told.getFirst().copiesTotal())
                .as("reported before any new pod exists")
                .isEqualTo(48);
        assertThat(told.getFirst().joining()).containsExactly("demo-3", "demo-4", "demo-5");
        assertThat(told.getFirst().leaving()).isEmpty();
        assertThat(told.getFirst().lowestCopies()).isEqualTo(3);
        assertThat(told.getLast().bytesLeft()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 12, 14})
    @Tag("tier2")
    void revertedScaleUpRestoresOriginalSize(int passes) {
        ClusterSimulator stage = ClusterSimulator.settled(THREE)
                .applySpec(SIX)
                .reconcileTimes(passes)
                .applySpec(THREE)
                .run();
        assertSettled(stage, 3, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 12, 14, 16, 18, 20})
    @Tag("tier2")
    void revertedScaleDownRestoresOriginalSize(int passes) {
        ClusterSimulator stage = ClusterSimulator.settled(SIX)
                .applySpec(THREE)
                .reconcileTimes(passes)
                .applySpec(SIX)
                .run();
        assertSettled(stage, 6, 3);
        assertThat(stage.drainedLabels()).isEmpty();
    }

    @Test
    @Tag("tier2")
    void scaleUpSurvivesOperatorCrashAtAnyWrite() {
        crashAfterEachWrite(THREE, SIX, stage -> assertSettled(stage, 6, 3));
    }

    @Test
    @Tag("tier2")
    void scaleDownSurvivesOperatorCrashAtAnyWrite() {
        crashAfterEachWrite(SIX_DELETE, THREE_DELETE, stage -> {
            assertSettled(stage, 3, 3);
            assertThat(stage.world.all(PersistentVolumeClaim.class)).hasSize(3);
        });
    }

    @Test
    @Tag("lengthy")
    void convergesAfterRapidReplicaChanges() {
        Random chance = new Random(7);
        for (int round = 0; round < 20; round++) {
            ClusterSimulator stage = ClusterSimulator.settled(THREE);
            for (int change = 0; change < 12; change++) {
                stage.applySpec("{replicas: " + (3 + chance.nextInt(4)) + ", partitions: 32}")
                        .reconcileTimes(1 + chance.nextInt(6));
            }
            assertSettled(stage.applySpec(THREE).run(), 3, 3);
        }
    }

    private static void crashAfterEachWrite(String from, String to, Consumer<ClusterSimulator> ends) {
        int died = 0;
        for (int writes = 0; writes < MAX_WRITES; writes++) {
            ClusterSimulator stage =
                    ClusterSimulator.settled(from).applySpec(to).crashOperatorAfter(writes);
            try {
                stage.run();
                assertThat(died).as("deaths").isGreaterThanOrEqualTo(17);
                return;
            } catch (ClusterSimulator.OperatorCrash _) {
                died++;
            }
            ends.accept(stage.restartOperator().run());
        }
        throw new AssertionError("not done after " + MAX_WRITES + " writes");
    }

    @Test
    void drainedLabelSufficesToRemovePodOfFormerMember() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX).applySpec(THREE);
        while (stage.ring().members().size() == 6) {
            stage.reconcile();
        }
        assertThat(stage.pods()).hasSize(6);
        stage.makeUnreachable("demo-3", "demo-4", "demo-5").restartOperator().run();
        assertThat(stage.pods()).hasSize(3);
    }

    @Test
    void unreachableMemberDoesNotLeave() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX)
                .makeUnreachable("demo-5")
                .applySpec(THREE)
                .run();
        assertThat(stage.members()).contains("demo-5 NORMAL");
        assertThat(stage.pods()).as("only the highest ordinals can be removed").hasSize(6);
        assertThat(stage.waits()).contains("MemberHeld Pod/demo-5");
        assertThat(stage.waitMessages())
                .contains("is under-replicated")
                .contains("demo-5 is down or has suspect partitions");
        assertSettled(stage.makeReachable("demo-5").run(), 3, 3);
    }

    @Test
    void memberWithoutDrainProofIsNotDrained() {
        ClusterSimulator stage =
                ClusterSimulator.settled(SIX).modifyReports((pod, told) -> told.drain = Optional.empty());
        stage.applySpec(THREE).run();
        assertThat(stage.members()).contains("demo-3 LEAVING", "demo-4 LEAVING", "demo-5 LEAVING");
        assertThat(stage.pods()).hasSize(6);
        assertThat(stage.waits()).contains("MemberHeld Pod/demo-5");
        assertThat(stage.waitMessages()).contains("has not confirmed that it is drained");
        assertThat(stage.drainedLabels()).isEmpty();
        assertThat(stage.status().operation().type()).isEqualTo("ScaleDown");
    }

    @Test
    void rejectsDrainProofOfOtherStoreIncarnationOrEpoch() {
        for (Consumer<ReportBuilder> lie : List.<Consumer<ReportBuilder>>of(
                told -> told.holds(0, 1),
                told -> told.drain = proof("00000000deadbeef", 1, told.epoch),
                told -> told.drain = proof(told.storeId, 0, told.epoch),
                told -> told.drain = proof(told.storeId, 1, 1))) {
            ClusterSimulator stage = ClusterSimulator.settled(SIX).modifyReports((pod, told) -> lie.accept(told));
            stage.applySpec(THREE).run();
            assertThat(stage.members()).contains("demo-5 LEAVING");
            assertThat(stage.pods()).hasSize(6);
            assertThat(stage.drainedLabels()).isEmpty();
            assertThat(stage.waitMessages()).contains("demo-5 is", "drained");
            assertSettled(stage.modifyReports((_, _) -> {}).run(), 3, 3);
        }
    }

    private static Optional<DrainProof> proof(String storeId, int incarnation, long epoch) {
        return Optional.of(new DrainProof(storeId, incarnation, epoch, 0, 0, 0));
    }

    @Test
    void podWithoutFreeSpaceDoesNotJoin() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE)
                .modifyReports((pod, told) ->
                        told.load = pod.equals("demo-3") ? new Load(0, 1000, 1 << 30, 0, 0, 0) : ReportBuilder.LOAD);
        stage.applySpec("{replicas: 4, partitions: 32}").run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).containsExactly("NoRoom Pod/demo-3");
        assertThat(stage.waitMessages()).contains("has only 1000 bytes free");
    }

    @Test
    void aStoreThatWasAMemberJoinsOnlyEmpty() {
        ClusterSimulator stage = ClusterSimulator.settled("{replicas: 4, partitions: 32}")
                .applySpec(THREE)
                .run();
        stage.modifyReports((pod, told) -> {
            if (pod.equals("demo-3")) {
                told.holds(0, 5);
            }
        });
        stage.applySpec("{replicas: 4, partitions: 32}").run();
        assertThat(stage.waits()).containsExactly("StoreNotEmpty Pod/demo-3");
        assertThat(stage.ring().members()).hasSize(3);
        assertSettled(stage.modifyReports((_, _) -> {}).run(), 4, 3);
    }

    @Test
    void unreachableNewPodsBlockOnlyTheirOwnJoin() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE)
                .makeUnreachable("demo-3", "demo-4")
                .applySpec("{replicas: 5, partitions: 32}")
                .run();
        assertThat(stage.ring().epoch()).isEqualTo(1);
        assertThat(stage.waits()).containsExactly("WaitingForMembers KvCluster/demo");
        assertThat(stage.status().members()).hasSize(5);
        assertSettled(stage.applySpec(THREE).run(), 3, 3);
        assertThat(stage.pods()).hasSize(3);
    }

    @Test
    void unreachableJoinerDoesNotBlockCancellingItsMoves() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE).applySpec("{replicas: 4, partitions: 32}");
        while (stage.ring().members().size() == 3) {
            stage.reconcile();
        }
        stage.makeUnreachable("demo-3").applySpec(THREE).run();
        assertThat(stage.members()).contains("demo-3 LEAVING");
        assertThat(stage.ring().partitionsOf(stage.storeOf("demo-3"))).isEmpty();
        assertThat(stage.pods())
                .as("an unreachable member does not count as drained")
                .hasSize(4);
        assertThat(stage.waitMessages()).contains("demo-3 is unreachable");
        assertSettled(stage.makeReachable("demo-3").run(), 3, 3);
    }

    @Test
    void revertsExternalScalingOfTheStatefulSet() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE);
        scaled(stage, 1);
        assertSettled(stage.run(), 3, 3);
        scaled(stage, 5);
        stage.makeReachable("demo-3").run();
        assertSettled(stage, 3, 3);
        assertThat(stage.ring().epoch()).isEqualTo(1);
    }

    private static void scaled(ClusterSimulator stage, int replicas) {
        stage.world.edit(
                StatefulSet.class,
                set -> new io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder(set)
                        .editSpec()
                        .withReplicas(replicas)
                        .endSpec()
                        .build());
    }

    private static void assertSettled(ClusterSimulator stage, int members, int copies) {
        Ring ring = stage.ring();
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.members()).hasSize(members).allMatch(member -> member.endsWith(" NORMAL"));
        assertThat(stage.pods()).hasSize(members);
        Map<String, Integer> held = new TreeMap<>();
        for (int p = 0; p < ring.partitions(); p++) {
            assertThat(ring.moves(p)).isFalse();
            assertThat(ring.replicas(p)).hasSize(copies);
            ring.replicas(p).forEach(member -> held.merge(member.getName(), 1, Integer::sum));
        }
        int fair = ring.partitions() * copies / members;
        assertThat(held.values()).hasSize(members).allMatch(count -> count >= fair - 1 && count <= fair + 2);
        assertThat(stage.status().phase()).isEqualTo("Ready");
        assertThat(stage.status().operation()).isNull();
        int before = stage.executedSteps.size();
        stage.reconcileTimes(3);
        assertThat(stage.executedSteps).as("nothing is left to do").hasSize(before);
    }

    private static int indexOf(ClusterSimulator stage, String part) {
        for (int i = 0; i < stage.executedSteps.size(); i++) {
            if (stage.executedSteps.get(i).contains(part)) {
                return i;
            }
        }
        throw new AssertionError("never did: " + part + " in " + stage.executedSteps);
    }
}
