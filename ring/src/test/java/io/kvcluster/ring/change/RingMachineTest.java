package io.kvcluster.ring.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests complete operations, one ring epoch at a time. */
class RingMachineTest {
    private static final DesiredRingState THREE = DesiredRingState.of(3, 2, 2);

    @Test
    void ringInDesiredStateIsSettled() {
        assertThat(FakeStores.of(3, 3, 3, 2, 2).step(THREE)).isEqualTo(new RingMachine.Settled());
    }

    @Test
    void newPodsJoinGetTheirShareAndAreNormal() {
        FakeStores stores = FakeStores.of(3, 3, 3, 2, 2);
        DesiredRingState six = THREE.joining(FakeStores.pods(0, 6, 3));

        RingMachine.Changed first = (RingMachine.Changed) stores.step(six);
        assertThat(first.ring().members()).hasSize(6);
        assertThat(first.ring().members().subList(3, 6))
                .allSatisfy(member -> assertThat(member.getState()).isEqualTo(MemberState.JOINING));
        assertThat(first.steps()).contains("demo-3 joins with store " + FakeStores.id(3));
        assertThat(phases(first.ring()))
                .as("no move starts before the other members can connect to the new ones")
                .isEmpty();
        assertThat(stores.run(six)).isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.members()).allSatisfy(member -> {
            assertThat(member.getState()).isEqualTo(MemberState.NORMAL);
            assertThat(stores.ring.partitionsOf(member.getStoreId())).hasSize(8);
        });
    }

    @Test
    void aMemberLeavesOnlyWithItsOwnProof() {
        FakeStores stores = FakeStores.of(4, 0, 3, 2, 2);
        Set<String> leave = ScaleDownSelector.choose(stores.ring, 3);
        assertThat(leave).containsExactly(FakeStores.id(3));
        DesiredRingState fewer = THREE.leaving(leave);

        RingMachine.MachineResult end = stores.run(fewer);
        assertThat(end)
                .isEqualTo(new RingMachine.Waiting(List.of(
                        new RingMachine.MemberWait("demo-3", "is leaving and has not confirmed that it is drained"))));
        assertThat(stores.ring.partitionsOf(FakeStores.id(3))).isEmpty();

        DrainProof of = stores.drained(3);
        List.of(
                        new DrainProof(FakeStores.id(2), 1, of.epoch(), 0, 0, 0),
                        new DrainProof(of.storeId(), 0, of.epoch(), 0, 0, 0),
                        new DrainProof(of.storeId(), 1, 1, 0, 0, 0),
                        new DrainProof(of.storeId(), 1, of.epoch(), 1, 0, 0),
                        new DrainProof(of.storeId(), 1, of.epoch(), 0, 1, 0),
                        new DrainProof(of.storeId(), 1, of.epoch(), 0, 0, 1))
                .forEach(proof -> assertThat(stores.step(fewer.withDrainProofs(List.of(proof))))
                        .as("%s", proof)
                        .isInstanceOf(RingMachine.Waiting.class));
        assertThat(stores.step(fewer.withDrainProofs(List.of(of)))).isInstanceOf(RingMachine.Changed.class);
        assertThat(stores.ring.members()).extracting(Member::getName).containsExactly("demo-0", "demo-1", "demo-2");
        assertThat(stores.run(THREE)).isEqualTo(new RingMachine.Settled());
    }

    @Test
    void rejectsDrainProofWhileStoreHasPartitions() {
        FakeStores stores = FakeStores.of(4, 0, 3, 2, 2);
        Member member = stores.ring.members().get(3);

        assertThat(new DrainProof(FakeStores.id(3), 1, stores.ring.epoch(), 0, 0, 0)
                        .rejectionReason(stores.ring, member))
                .contains("the ring still assigns it 12 partitions");
    }

    @Test
    void anIndexIsNeverUsedAgain() {
        FakeStores stores = FakeStores.of(4, 0, 3, 2, 2);
        DesiredRingState fewer = THREE.leaving(Set.of(FakeStores.id(3)));
        stores.run(fewer);
        stores.run(fewer.withDrainProofs(List.of(stores.drained(3))));
        assertThat(stores.ring.table().getNextMemberIndex()).isEqualTo(4);

        stores.run(THREE.joining(List.of(FakeStores.pod(3, 9, 0))));
        assertThat(stores.ring.members()).extracting(Member::getIndex).containsExactly(0, 1, 2, 4);
        assertThat(stores.ring.table().getNextMemberIndex()).isEqualTo(5);
    }

    @Test
    void memberIndexesAreUniqueModulo1024() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2);
        stores.ring = ((RingCheck.Valid) RingChange.next(stores.ring, table -> table.setNextMemberIndex(1_024))).ring();

        stores.run(THREE.joining(List.of(FakeStores.pod(3, 9, 0), FakeStores.pod(4, 10, 0))));

        assertThat(stores.ring.members())
                .extracting(Member::getIndex)
                .as("1,024 to 1,026 equal the used indexes 0 to 2 modulo 1,024")
                .containsExactly(0, 1, 2, 1_027, 1_028);
        assertThat(stores.ring.table().getNextMemberIndex()).isEqualTo(1_029);
    }

    @Test
    void aCancelledScaleUpReturnsToTheOldRing() {
        FakeStores stores = FakeStores.of(3, 3, 3, 2, 2);
        List<Partition> before = settled(stores.ring);
        DesiredRingState six = THREE.joining(FakeStores.pods(0, 6, 3));
        for (int epoch = 0; epoch < 2; epoch++) {
            stores.step(six);
        }
        assertThat(phases(stores.ring)).isNotEmpty();

        DesiredRingState back = THREE.leaving(Set.of(FakeStores.id(3), FakeStores.id(4), FakeStores.id(5)));
        stores.run(back);
        stores.run(back.withDrainProofs(List.of(stores.drained(3), stores.drained(4), stores.drained(5))));
        assertThat(stores.ring.members()).hasSize(3);
        assertThat(sets(settled(stores.ring))).isEqualTo(sets(before));
    }

    @Test
    void aCancelledScaleDownKeepsTheMember() {
        FakeStores stores = FakeStores.of(4, 0, 3, 2, 2);
        stores.step(THREE.leaving(Set.of(FakeStores.id(3))));
        assertThat(phases(stores.ring)).containsOnly(MovePhase.COPY);

        assertThat(stores.run(THREE)).isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.partitionsOf(FakeStores.id(3))).hasSize(12);
        assertThat(stores.ring.members())
                .allSatisfy(member -> assertThat(member.getState()).isEqualTo(MemberState.NORMAL));
    }

    @Test
    void aCancelWhileTheNewSetIsReadGoesThroughBack() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2);
        DesiredRingState four = THREE.joining(List.of(FakeStores.pod(3, 3, 0)));
        stores.step(four);
        stores.step(four);
        stores.step(four);
        assertThat(phases(stores.ring)).contains(MovePhase.READ_NEW);

        // The joining store is lost.
        stores.down(3);
        DesiredRingState without = THREE.replacing(Map.of(FakeStores.id(3), true));
        stores.step(without);
        assertThat(phases(stores.ring)).containsOnly(MovePhase.BACK);
        stores.adopted(0, 1).adopted(1, 1).adopted(2, 1);
        stores.adoptAll = false;
        assertThat(stores.step(without)).isInstanceOf(RingMachine.Waiting.class);
        stores.adoptAll = true;
        stores.run(without);
        assertThat(stores.ring.members()).hasSize(3);
        assertThat(phases(stores.ring)).isEmpty();
    }

    @Test
    void aPodWithAnotherDiskTakesThePlaceOfItsEarlierStore() {
        FakeStores stores = FakeStores.of(3, 3, 3, 2, 2).down(2);
        DesiredRingState other = THREE.joining(List.of(FakeStores.pod(2, 9, 3)));
        assertThat(stores.step(other))
                .isEqualTo(new RingMachine.Waiting(List.of(new RingMachine.MemberWait(
                        "demo-2",
                        "has store " + FakeStores.id(9)
                                + ", but the ring lists it with another store that is not being replaced"))));

        assertThat(stores.run(other.replacing(Map.of(FakeStores.id(2), true)))).isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.members())
                .extracting(Member::getStoreId)
                .containsExactly(FakeStores.id(0), FakeStores.id(1), FakeStores.id(9));
        assertThat(stores.ring.partitionsOf(FakeStores.id(9))).hasSize(16);
    }

    @Test
    void aPodThatIsGoneIsReplacedByTheOthers() {
        FakeStores stores = FakeStores.of(4, 0, 3, 2, 2).down(3);
        DesiredRingState without = THREE.replacing(Map.of(FakeStores.id(3), false));

        assertThat(stores.run(without)).isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.members()).hasSize(3);
        for (int p = 0; p < 16; p++) {
            assertThat(stores.names(p)).containsExactlyInAnyOrder("demo-0", "demo-1", "demo-2");
        }
    }

    @Test
    void aStoreThatReturnsBeforeItIsReplacedStays() {
        FakeStores stores = FakeStores.of(4, 0, 3, 2, 2).down(3);
        stores.step(THREE.replacing(Map.of(FakeStores.id(3), false)));
        assertThat(stores.ring.members().get(3).getState()).isEqualTo(MemberState.REPLACED);

        stores.up(3);
        assertThat(stores.run(THREE)).isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.partitionsOf(FakeStores.id(3))).hasSize(12);
    }

    @Test
    void aGoneDiskNeverComesBack() {
        FakeStores stores = FakeStores.of(4, 0, 3, 2, 2).down(3);
        stores.step(THREE.replacing(Map.of(FakeStores.id(3), false)));
        stores.step(THREE.replacing(Map.of(FakeStores.id(3), true)));
        assertThat(stores.ring.members().get(3).getDiskGone()).isTrue();

        assertThat(stores.run(THREE)).isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.members()).hasSize(3);
    }

    @Test
    void theReplicationFactorAndTheQuorumsChangeByMovesToo() {
        FakeStores stores = FakeStores.of(5, 0, 3, 2, 2);
        for (DesiredRingState wanted : List.of(
                DesiredRingState.of(5, 3, 3),
                DesiredRingState.of(5, 1, 5),
                DesiredRingState.of(3, 2, 2),
                DesiredRingState.of(3, 3, 1),
                DesiredRingState.of(2, 1, 2),
                DesiredRingState.of(4, 2, 3),
                DesiredRingState.of(1, 1, 1),
                DesiredRingState.of(3, 2, 2))) {
            assertThat(stores.run(wanted)).isEqualTo(new RingMachine.Settled());
            for (int p = 0; p < 16; p++) {
                assertThat(stores.ring.replicas(p)).hasSize(wanted.replicationFactor());
                assertThat(stores.ring.read(p)).isEqualTo(wanted.read());
                assertThat(stores.ring.write(p)).isEqualTo(wanted.write());
            }
        }
    }

    @Test
    void singleLeaderModeRequiresCopyProofOfEveryReplica() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2).withholdCopyProofs(2);
        DesiredRingState led = DesiredRingState.of(3, 2, 2).withSingleLeader(true);
        assertThat(stores.run(led)).isInstanceOf(RingMachine.Waiting.class);
        assertThat(stores.ring.table().getMode()).isEqualTo(Mode.SINGLE_LEADER);
        assertThat(stores.ring.isWrittenByLeader(0)).isTrue();
        assertThat(stores.ring.hasSingleLeader(0)).isFalse();

        stores.reportCopyProofs(2);
        assertThat(stores.run(led)).isEqualTo(new RingMachine.Settled());
        Set<String> first = new HashSet<>();
        for (int p = 0; p < stores.ring.partitions(); p++) {
            assertThat(stores.ring.hasSingleLeader(p)).isTrue();
            first.add(stores.ring.primary(p).getName());
        }
        assertThat(first).hasSize(1);

        assertThat(stores.run(DesiredRingState.of(3, 2, 1).withSingleLeader(true)))
                .isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.write(0)).isEqualTo(1);
        assertThat(stores.ring.primary(0).getName()).isEqualTo(first.iterator().next());
        assertThat(stores.ring.needs(0).barrier()).isEqualTo(3);

        assertThat(stores.run(DesiredRingState.of(3, 2, 2))).isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.table().getMode()).isEqualTo(Mode.LEADERLESS);
        assertThat(stores.names(0)).hasSize(3);
    }

    @Test
    void leaderlessModeWaitsForLiveReplicasToApplyRaftEntries() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2);
        stores.run(DesiredRingState.of(3, 2, 2).withSingleLeader(true));
        stores.behind(1);
        RingMachine.MachineResult next = stores.run(DesiredRingState.of(3, 2, 2));
        assertThat(next)
                .isInstanceOfSatisfying(
                        RingMachine.Waiting.class,
                        waiting -> assertThat(waiting.waits())
                                .extracting(RingMachine.Wait::reason)
                                .contains("demo-1 is live but has not applied all entries of its Raft group"));
        stores.down(1);
        assertThat(stores.run(DesiredRingState.of(3, 2, 2))).isEqualTo(new RingMachine.Settled());
    }

    @Test
    void concurrentMovesRespectTheLimits() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2);
        DesiredRingState four = THREE.joining(List.of(FakeStores.pod(3, 3, 0)));
        stores.step(four);
        stores.step(four, new MoveLimits(2, 1));
        assertThat(phases(stores.ring)).containsExactly(MovePhase.COPY, MovePhase.COPY);
        for (int i = 0; i < 3; i++) {
            String storeId = FakeStores.id(i);
            assertThat(java.util.stream.IntStream.range(0, 16)
                            .filter(p -> stores.ring.moves(p) && !stores.ring.isTarget(p, storeId))
                            .count())
                    .isLessThanOrEqualTo(1);
        }
        stores.withholdCopyProofs(3);
        assertThat(stores.step(four, new MoveLimits(2, 1))).isInstanceOf(RingMachine.Waiting.class);
    }

    @Test
    void partitionsThatLostAReplicaHaveTheirOwnLimit() {
        FakeStores stores = FakeStores.of(3, 3, 3, 2, 2).down(2);
        DesiredRingState replaced =
                THREE.joining(List.of(FakeStores.pod(2, 9, 3))).replacing(Map.of(FakeStores.id(2), true));
        while (phases(stores.ring).isEmpty()) {
            assertThat(stores.step(replaced, new MoveLimits(2, 2, 12))).isInstanceOf(RingMachine.Changed.class);
        }
        assertThat(phases(stores.ring)).hasSize(12);
    }

    @Test
    void moveNeedsLiveTargetAndEnoughSources() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2).down(3);
        DesiredRingState four = THREE.joining(List.of(FakeStores.pod(3, 3, 0)));
        stores.step(four);
        assertThat(phases(stores.ring)).isEmpty();
        assertThat(((RingMachine.Waiting) stores.step(four)).waits())
                .anySatisfy(wait -> assertThat(wait.reason()).isEqualTo("demo-3, a target replica, is down"));

        stores.up(3).down(0).suspect(1);
        assertThat(((RingMachine.Waiting) stores.step(four)).waits())
                .anySatisfy(wait -> assertThat(wait.reason())
                        .isEqualTo("1 of its replicas are healthy, but the copy needs 2 sources"));
    }

    @Test
    void impossiblePlacementWaitsWithReason() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2);

        assertThat(stores.step(DesiredRingState.of(5, 3, 3)))
                .isEqualTo(new RingMachine.Waiting(List.of(new RingMachine.PlacementWait(
                        "3 members can hold partitions, but replication factor 5 needs 5 to 256 members"))));
    }

    @Test
    void everyRingFitsItsConfigMapWithEveryPartitionMoving() {
        RingChange.Created made = (RingChange.Created) RingChange.first(new RingChange.InitialRing(
                "demo",
                io.kvcluster.ring.Rings.CLUSTER_ID,
                FakeStores.pods(0, 60, 3),
                3,
                2,
                2,
                1024,
                io.kvcluster.ring.Rings.defaults()));
        FakeStores stores = new FakeStores(made.ring());
        stores.step(DesiredRingState.of(5, 3, 3), new MoveLimits(MoveLimits.MAX, MoveLimits.MAX));

        assertThat(phases(stores.ring)).hasSizeGreaterThan(900);
        assertThat(RingJson.write(stores.ring.table())).hasSizeLessThan(RingJson.MAX_BYTES);
    }

    @Test
    void leavingNeedsFullReplicationMembersZonesAndFreeSpace() {
        assertRefused(
                FakeStores.of(4, 0, 3, 2, 2).down(0), Set.of(FakeStores.id(3)), "is under-replicated because demo-0");
        assertRefused(
                FakeStores.of(4, 0, 3, 2, 2).suspect(1),
                Set.of(FakeStores.id(3)),
                "is under-replicated because demo-1");
        assertRefused(
                FakeStores.of(3, 3, 3, 2, 2),
                Set.of(FakeStores.id(2)),
                "2 members would remain, but the replication factor is 3");
        assertRefused(
                FakeStores.of(5, 3, 3, 2, 2),
                Set.of(FakeStores.id(2)),
                "2 zones would remain, but replicas must span 3");
        assertRefused(FakeStores.of(4, 0, 3, 2, 2).free(0, 10), Set.of(FakeStores.id(3)), "demo-0 would receive ");
    }

    private static void assertRefused(FakeStores stores, Set<String> leave, String why) {
        assertThat(((RingMachine.Waiting) stores.step(THREE.leaving(leave))).waits())
                .anySatisfy(wait ->
                        assertThat(wait.reason()).startsWith("cannot leave: ").contains(why));
    }

    @Test
    void safetyChecksBlockReplacement() {
        assertReplacementBlocked(
                FakeStores.of(4, 0, 3, 2, 2).down(2).down(3),
                Map.of(FakeStores.id(3), false),
                "only 2 of 4 members are reachable");
        assertReplacementBlocked(
                FakeStores.of(4, 0, 3, 2, 2).down(2).down(3),
                Map.of(FakeStores.id(3), true),
                "other healthy replicas and needs 2");
        assertReplacementBlocked(
                FakeStores.of(3, 0, 3, 2, 2).down(1).down(2),
                Map.of(FakeStores.id(1), true, FakeStores.id(2), true),
                "only 1 of 3 members are reachable");
        assertReplacementBlocked(
                FakeStores.of(5, 0, 3, 2, 2).down(3).down(2),
                Map.of(FakeStores.id(3), true),
                "other healthy replicas and needs 2");
        FakeStores two = FakeStores.of(6, 3, 3, 2, 2).down(2).down(5);
        RingMachine.Changed changed =
                (RingMachine.Changed) two.step(THREE.replacing(Map.of(FakeStores.id(2), true, FakeStores.id(5), true)));
        assertThat(changed.waits())
                .noneSatisfy(wait -> assertThat(wait.subject()).isEqualTo("demo-5"));
        FakeStores domains = FakeStores.of(6, 3, 3, 2, 2).down(2);
        domains.step(THREE.replacing(Map.of(FakeStores.id(2), true)));
        domains.down(3);
        assertThat(RingMachine.next(
                        domains.ring,
                        THREE.replacing(Map.of(FakeStores.id(2), true, FakeStores.id(3), true)),
                        domains.reports(THREE),
                        MoveLimits.defaults()))
                .satisfies(
                        next -> assertThat(waits(next))
                                .anySatisfy(
                                        wait -> assertThat(wait.reason())
                                                .contains(
                                                        "demo-2 in another failure domain is being replaced, and only one domain is replaced at a time")));
    }

    @Test
    void twoLostVolumesOfFiveAreReplacedAlthoughEachReplacementNeedsTheOther() {
        DesiredRingState wanted = DesiredRingState.of(5, 1, 5);
        FakeStores stores = FakeStores.of(5, 0, wanted).down(3).down(4);

        assertThat(stores.run(wanted.replacing(Map.of(FakeStores.id(3), true, FakeStores.id(4), true))
                        .joining(List.of(FakeStores.pod(3, 8, 0), FakeStores.pod(4, 9, 0)))))
                .isEqualTo(new RingMachine.Settled());
    }

    @Test
    void aClusterOfTwoReplacesOneLostVolumeButNotAnUnreachableMember() {
        FakeStores stores = FakeStores.of(2, 0, 2, 1, 1);
        DesiredRingState led = DesiredRingState.of(2, 1, 1).withSingleLeader(true);
        stores.run(led);
        stores.down(1);

        assertThat(waits(stores.step(led.replacing(Map.of(FakeStores.id(1), false)))))
                .extracting(RingMachine.Wait::reason)
                .containsExactly("cannot be replaced: only 1 of 2 members are reachable");
        assertThat(stores.run(led.replacing(Map.of(FakeStores.id(1), true)).joining(List.of(FakeStores.pod(1, 9, 0)))))
                .isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.members())
                .extracting(Member::getStoreId)
                .containsExactly(FakeStores.id(0), FakeStores.id(9));
    }

    @Test
    void doesNotReplaceWhenAllDisksAreLost() {
        FakeStores stores = FakeStores.of(3, 3, 3, 2, 2).down(0).down(1).down(2);
        DesiredRingState all = THREE.joining(
                        List.of(FakeStores.pod(0, 7, 3), FakeStores.pod(1, 8, 3), FakeStores.pod(2, 9, 3)))
                .replacing(Map.of(FakeStores.id(0), true, FakeStores.id(1), true, FakeStores.id(2), true));
        Ring before = stores.ring;

        assertThat(stores.step(all)).isInstanceOf(RingMachine.Waiting.class);
        assertThat(stores.ring).isEqualTo(before);
    }

    @Test
    void aPodWhoseNewDiskIsLostTooIsReplacedAgain() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2).down(0);
        stores.step(THREE.joining(List.of(FakeStores.pod(0, 7, 0))).replacing(Map.of(FakeStores.id(0), true)));
        stores.down(7);

        stores.step(THREE.joining(List.of(FakeStores.pod(0, 8, 0)))
                .replacing(Map.of(FakeStores.id(0), true, FakeStores.id(7), true)));

        assertThat(stores.ring.members())
                .filteredOn(member -> member.getStoreId().equals(FakeStores.id(7)))
                .allSatisfy(member -> assertThat(member.getDiskGone()).isTrue());
        assertThat(stores.ring.members())
                .anySatisfy(member -> assertThat(member.getStoreId()).isEqualTo(FakeStores.id(8)));
    }

    private static List<RingMachine.Wait> waits(RingMachine.MachineResult next) {
        return switch (next) {
            case RingMachine.Changed changed -> changed.waits();
            case RingMachine.Waiting waiting -> waiting.waits();
            case RingMachine.Settled _, RingMachine.Refused _ -> List.of();
        };
    }

    private static void assertReplacementBlocked(FakeStores stores, Map<String, Boolean> replace, String why) {
        assertThat(waits(stores.step(THREE.replacing(replace))))
                .anySatisfy(wait -> assertThat(wait.reason())
                        .startsWith("cannot be replaced: ")
                        .contains(why));
    }

    @Test
    void planReportsReplicasAndBytesToCopy() {
        FakeStores stores = FakeStores.of(3, 0, 3, 2, 2);
        DesiredRingState four = THREE.joining(List.of(FakeStores.pod(3, 3, 0)));

        MovePlan grown = possible(MovePlan.of(stores.ring, four, stores.reports(four)));
        long bytes = 12 * (FakeStores.LOG_BYTES / 16);
        assertThat(grown.partitions()).isEqualTo(12);
        assertThat(grown.copies()).isEqualTo(12);
        assertThat(grown.bytes()).isEqualTo(bytes);
        assertThat(grown.lowestCopies()).isEqualTo(3);
        assertThat(grown.shares()).containsEntry("demo-3", new MovePlan.Share(12, 0, bytes));
        assertThat(grown.shares().values().stream().mapToInt(MovePlan.Share::partitionsReleased))
                .as("each of the twelve replicas is released by an existing member")
                .satisfies(gives -> assertThat(
                                gives.stream().mapToInt(Integer::intValue).sum())
                        .isEqualTo(12));
        assertThat(MovePlan.of(stores.ring, DesiredRingState.of(7, 4, 4), stores.reports(THREE)))
                .isInstanceOf(MovePlan.Result.Impossible.class);
    }

    @Test
    void planReportsLowestReplicaCountForReplacementAndLowerFactor() {
        FakeStores stores = FakeStores.of(4, 0, 3, 2, 2);
        String lost = stores.ring.members().get(1).getStoreId();
        DesiredRingState replaced = THREE.replacing(Map.of(lost, true)).joining(List.of(FakeStores.pod(4, 4, 0)));

        MovePlan plan = possible(MovePlan.of(stores.ring, replaced, stores.reports(replaced)));
        assertThat(plan.partitions()).isEqualTo(12);
        assertThat(plan.copies()).isEqualTo(12);
        assertThat(plan.shares().get("demo-1").partitionsReleased()).isEqualTo(12);
        assertThat(plan.lowestCopies()).isEqualTo(2);

        MovePlan fewer = possible(MovePlan.of(stores.ring, DesiredRingState.of(2, 1, 2), stores.reports(THREE)));
        assertThat(fewer.copies()).isZero();
        assertThat(fewer.partitions()).isEqualTo(16);
        assertThat(fewer.lowestCopies()).isEqualTo(2);
    }

    private static MovePlan possible(MovePlan.Result result) {
        return ((MovePlan.Result.Possible) result).plan();
    }

    @Test
    void theHighestOrdinalOfTheLargestZoneLeavesFirst() {
        Ring ring = FakeStores.of(12, 5, 3, 2, 2).ring; // zones of 3, 3, 2, 2, 2

        assertThat(ScaleDownSelector.choose(ring, 12)).isEmpty();
        assertThat(ScaleDownSelector.choose(ring, 10)).containsExactly(FakeStores.id(10), FakeStores.id(11));
        assertThat(ScaleDownSelector.choose(ring, 9))
                .containsExactly(FakeStores.id(9), FakeStores.id(10), FakeStores.id(11));
        assertThat(ScaleDownSelector.ordinal("demo-zone-12")).isEqualTo(12);
        assertThat(ScaleDownSelector.ordinal("demo")).isEqualTo(-1);
    }

    private static List<MovePhase> phases(Ring ring) {
        return ring.table().getPartitionsList().stream()
                .filter(Partition::hasMove)
                .map(partition -> partition.getMove().getPhase())
                .toList();
    }

    private static List<Partition> settled(Ring ring) {
        return ring.table().getPartitionsList();
    }

    private static List<Set<Integer>> sets(List<Partition> partitions) {
        return partitions.stream()
                .map(partition -> Set.copyOf(partition.getReplicasList()))
                .toList();
    }
}
