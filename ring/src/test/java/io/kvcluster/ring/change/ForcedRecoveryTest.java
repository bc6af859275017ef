package io.kvcluster.ring.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.EpochRule;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.testing.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ForcedRecoveryTest {
    private static final DesiredRingState THREE = DesiredRingState.of(3, 2, 2);

    @Test
    void thePreviewSortsPartitionsByTheReplicasThatTheyLose() {
        Ring ring = FakeStores.of(5, 0, THREE).ring;
        Set<String> lost = Set.copyOf(stores(ring.replicas(0)));

        ForcedRecovery.Preview preview = ForcedRecovery.preview(ring, lost, Map.of());

        assertThat(stores(preview.excluded())).containsExactlyInAnyOrderElementsOf(lost);
        assertThat(stores(preview.survivors())).hasSize(2).doesNotContainAnyElementsOf(lost);
        assertThat(preview.withoutSurvivor()).contains(0).isEqualTo(partitionsThatLose(ring, lost, 3));
        assertThat(preview.mayLoseWrites()).isNotEmpty().isEqualTo(partitionsThatLose(ring, lost, 2));
    }

    @Test
    void thePreviewCountsDamagedReplicasAndTheWriteQuorum() {
        Set<String> first = Set.of(FakeStores.id(0));
        Ring majority = FakeStores.of(3, 0, THREE).ring;
        Ring one = FakeStores.of(3, 0, DesiredRingState.of(3, 1, 1).withSingleLeader(true)).ring;

        assertThat(ForcedRecovery.preview(majority, first, Map.of()).mayLoseWrites())
                .isEmpty();
        assertThat(ForcedRecovery.preview(majority, first, Map.of(FakeStores.id(1), List.of(4)))
                        .mayLoseWrites())
                .containsExactly(4);
        assertThat(ForcedRecovery.preview(one, first, Map.of()).mayLoseWrites()).hasSize(16);
    }

    @Test
    void onlyPermanentlyUnsafeLossBlocksReplacement() {
        FakeStores three = FakeStores.of(3, 0, THREE);
        assertThat(ForcedRecovery.blocksReplacement(three.ring, Set.of())).isFalse();
        assertThat(ForcedRecovery.blocksReplacement(three.ring, Set.of(FakeStores.id(1))))
                .isFalse();
        assertThat(ForcedRecovery.blocksReplacement(three.ring, Set.of(FakeStores.id(1), FakeStores.id(2))))
                .isTrue();
        assertThat(ForcedRecovery.blocksReplacement(FakeStores.of(5, 0, 1, 1, 1).ring, Set.of(FakeStores.id(1))))
                .isTrue();

        recover(three, 1, 2);
        three.step(THREE.joining(List.of(FakeStores.pod(1, 11, 0), FakeStores.pod(2, 12, 0))));
        assertThat(ForcedRecovery.blocksReplacement(three.ring, Set.of())).isFalse();
        assertThat(ForcedRecovery.blocksReplacement(three.ring, Set.of(FakeStores.id(11))))
                .isTrue();
    }

    @Test
    void theLastReplicaOfAPartitionIsMarkedAsGoneOnlyByAForcedRecovery() {
        DesiredRingState two = DesiredRingState.of(2, 2, 2);
        FakeStores stores = FakeStores.of(6, 0, two);
        List<String> lost = stores(stores.ring.replicas(0));
        // Both members were replaced while they were unreachable, and their disks turn out to be gone afterwards.
        RingCheck replaced = RingChange.next(
                stores.ring,
                table -> table.getMembersBuilderList().stream()
                        .filter(member -> lost.contains(member.getStoreId()))
                        .forEach(member -> member.setState(MemberState.REPLACED)));
        stores.ring = ((RingCheck.Valid) replaced).ring();
        int[] down = lost.stream().mapToInt(id -> Integer.parseInt(id, 16) - 77).toArray();
        Arrays.stream(down).forEach(stores::down);
        DesiredRingState gone = two.replacing(Map.of(lost.getFirst(), true, lost.getLast(), true));

        assertThat(stores.run(gone))
                .isInstanceOfSatisfying(
                        RingMachine.Waiting.class,
                        waiting -> assertThat(waiting.waits())
                                .anyMatch(wait -> wait.reason().contains("last replica of partition 0")));
        assertThat(stores(stores.ring.replicas(0))).isEqualTo(lost);
        assertThat(ForcedRecovery.blocksReplacement(stores.ring, Set.copyOf(lost)))
                .isTrue();

        recover(stores, down);
        assertThat(stores.run(gone)).isEqualTo(new RingMachine.Settled());
        assertThat(stores(stores.ring.replicas(0))).doesNotContainAnyElementsOf(lost);
    }

    @Test
    void aStoreThatIsNoMemberCannotBeExcluded() {
        assertThat(ForcedRecovery.apply(FakeStores.of(3, 0, THREE).ring, Set.of(FakeStores.id(9))))
                .isEqualTo(new RingCheck.Invalid(
                        List.of("lost store is " + FakeStores.id(9) + ", but must be a member of ring epoch 1")));
    }

    @Test
    void anExcludedStoreNeverJoinsAgain() {
        FakeStores stores = FakeStores.of(3, 0, THREE);
        recover(stores, 1, 2);
        stores.run(THREE.joining(List.of(FakeStores.pod(1, 11, 0), FakeStores.pod(2, 12, 0))));

        assertThat(stores.up(1).step(THREE.joining(List.of(FakeStores.pod(3, 1, 0)))))
                .isEqualTo(new RingMachine.Waiting(List.of(new RingMachine.MemberWait(
                        "demo-3", "cannot join: a forced recovery excluded its store " + FakeStores.id(1)))));
    }

    @Test
    void withFewerPodsThanReplicasTheRebuildWaitsForAPodOrALowerReplicationFactor() {
        FakeStores stores = FakeStores.of(3, 0, THREE);
        recover(stores, 1, 2);

        assertThat(stores.run(THREE.joining(List.of(FakeStores.pod(1, 11, 0)))))
                .isEqualTo(new RingMachine.Waiting(List.of(new RingMachine.PlacementWait(
                        "2 members can hold partitions, but replication factor 3 needs 3 to 256 members"))));
        assertThat(stores.run(DesiredRingState.of(2, 1, 2))).isEqualTo(new RingMachine.Settled());
        assertThat(stores(stores.ring.members())).containsExactly(FakeStores.id(0), FakeStores.id(11));
    }

    @Test
    void aMoveThatTurnsBackWaitsUntilTheNewReplicaHasSharedItsRaftEntries() {
        FakeStores stores = FakeStores.of(3, 0, THREE);
        DesiredRingState four = THREE.joining(List.of(FakeStores.pod(3, 3, 0)));
        IntStream.range(0, 3).forEach(_ -> stores.step(four));
        int partition = stores.ring.moving().stream()
                .filter(p -> !stores.ring.isTarget(p, FakeStores.id(0)))
                .findFirst()
                .orElseThrow();
        recover(stores, 1, 2);

        stores.behind(3).run(THREE);
        assertThat(stores.ring.move(partition).getPhase()).isEqualTo(MovePhase.BACK);
        stores.caughtUp(3).run(THREE);
        assertThat(stores.ring.moves(partition)).isFalse();
    }

    /** Any replication factor, quorums and mode; losses during any phase of a move; further recoveries during the rebuild. */
    @Property(tries = 300)
    void theRebuildFinishesAndNoPartitionIsTakenFromItsSurvivors(long seed) {
        Random random = new Random(seed);
        int zones = random.nextInt(4);
        DesiredRingState first = anySpec(random, 7);
        int size = first.replicationFactor() + random.nextInt(3);
        FakeStores stores = FakeStores.of(size, zones, first);
        List<RingChange.NewMember> pods = new ArrayList<>(FakeStores.pods(0, size + random.nextInt(4), zones));
        DesiredRingState spec = random.nextBoolean() ? first : anySpec(random, Math.min(7, pods.size()));
        int nextStore = pods.size();
        for (int recoveries = 1 + random.nextInt(3); recoveries > 0; recoveries--) {
            for (int steps = random.nextInt(6); steps > 0; steps--) {
                step(stores, spec.joining(pods));
            }
            double share = random.nextDouble() * 1.2;
            List<Integer> lost = new ArrayList<>();
            for (int i = 0; i < pods.size(); i++) {
                int store = Integer.parseInt(pods.get(i).storeId(), 16) - 77;
                if (stores.ring.member(FakeStores.id(store)).isPresent() && random.nextDouble() < share) {
                    lost.add(store);
                    pods.set(i, FakeStores.pod(i, nextStore++, zones));
                }
            }
            recover(stores, lost.stream().mapToInt(Integer::intValue).toArray());
        }

        for (int i = 0; step(stores, spec.joining(pods)) instanceof RingMachine.Changed; i++) {
            assertThat(i).as("epochs of the rebuild").isLessThan(200);
        }

        assertThat(stores.step(spec.joining(pods))).isEqualTo(new RingMachine.Settled());
        assertThat(stores(stores.ring.members()))
                .containsExactlyInAnyOrderElementsOf(
                        pods.stream().map(RingChange.NewMember::storeId).toList());
        assertThat(stores.ring.members()).allMatch(member -> member.getState() == MemberState.NORMAL);
        for (int p = 0; p < stores.ring.partitions(); p++) {
            assertThat(stores.ring.replicas(p)).hasSize(spec.replicationFactor());
            assertThat(stores.ring.write(p)).isEqualTo(spec.write());
            assertThat(stores.ring.hasSingleLeader(p)).isEqualTo(spec.singleLeader());
        }
    }

    @Test
    void aSuspectPartitionOnTheSurvivorDoesNotDelayTheOthers() {
        FakeStores stores = FakeStores.of(3, 0, THREE).suspectElsewhere(0);
        recover(stores, 1, 2);

        assertThat(stores.run(THREE.joining(List.of(FakeStores.pod(1, 11, 0), FakeStores.pod(2, 12, 0)))))
                .isEqualTo(new RingMachine.Settled());
    }

    @Test
    void aSuspectSurvivorIsNotCopiedFromUntilItIsRepaired() {
        FakeStores stores = FakeStores.of(3, 0, THREE).suspect(0);
        recover(stores, 1, 2);

        stores.run(THREE.joining(List.of(FakeStores.pod(1, 11, 0), FakeStores.pod(2, 12, 0))));

        assertThat(stores.ring.moving())
                .isNotEmpty()
                .allMatch(p -> stores.ring.move(p).getPhase() == MovePhase.COPY);
    }

    private static DesiredRingState anySpec(Random random, int maxFactor) {
        int factor = 1 + random.nextInt(maxFactor);
        return DesiredRingState.of(factor, 1 + random.nextInt(factor), 1 + random.nextInt(factor))
                .withSingleLeader(random.nextBoolean());
    }

    private static RingMachine.MachineResult step(FakeStores stores, DesiredRingState wanted) {
        Ring before = stores.ring;
        RingMachine.MachineResult next = stores.step(wanted);
        if (next instanceof RingMachine.Changed) {
            assertFollows(before, stores.ring, Set.of());
        }
        return next;
    }

    private static void recover(FakeStores stores, int... lost) {
        Arrays.stream(lost).forEach(stores::down);
        Set<String> ids = Arrays.stream(lost).mapToObj(FakeStores::id).collect(Collectors.toSet());
        Ring before = stores.ring;
        RingCheck made = ForcedRecovery.apply(before, ids);
        assertThat(made).isInstanceOf(RingCheck.Valid.class);
        stores.ring = ((RingCheck.Valid) made).ring();
        assertFollows(before, stores.ring, ids);
        assertThat(IntStream.range(0, before.partitions())
                        .filter(p -> stores.ring.holders(p).stream().allMatch(Member::getDiskGone))
                        .boxed()
                        .toList())
                .isEqualTo(ForcedRecovery.preview(before, ids, Map.of()).withoutSurvivor());
    }

    /** A partition with a surviving holder keeps one, and never moves from a set of replicas that are all gone. */
    private static void assertFollows(Ring before, Ring after, Set<String> lost) {
        assertThat(EpochRule.evaluate(before, after)).isEqualTo(new EpochRule.Accept());
        for (int p = 0; p < after.partitions(); p++) {
            List<String> survivors = before.holders(p).stream()
                    .filter(member -> !member.getDiskGone() && !lost.contains(member.getStoreId()))
                    .map(Member::getStoreId)
                    .toList();
            if (!survivors.isEmpty()) {
                assertThat(stores(after.replicas(p))).containsAnyElementsOf(survivors);
            } else {
                assertThat(after.moves(p)).isFalse();
            }
        }
    }

    private static List<Integer> partitionsThatLose(Ring ring, Set<String> lost, int replicas) {
        return IntStream.range(0, ring.partitions())
                .filter(p ->
                        stores(ring.replicas(p)).stream().filter(lost::contains).count() == replicas)
                .boxed()
                .toList();
    }

    private static List<String> stores(List<Member> members) {
        return members.stream().map(Member::getStoreId).toList();
    }
}
