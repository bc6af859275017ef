package io.kvcluster.node.membership;

import static io.kvcluster.node.membership.TestRings.first;
import static io.kvcluster.node.membership.TestRings.next;
import static io.kvcluster.node.membership.TestRings.nextBuilder;
import static io.kvcluster.node.membership.TestRings.storeId;
import static io.kvcluster.node.membership.TestRings.withHash;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.membership.RingDecision.Adopted;
import io.kvcluster.node.membership.RingDecision.AlreadyCurrent;
import io.kvcluster.node.membership.RingDecision.Cause;
import io.kvcluster.node.membership.RingDecision.Refused;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import io.kvcluster.ring.change.ForcedRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RingKeeperTest {
    @TempDir
    Path directory;

    private final SimWorld world = new SimWorld(1);
    private final SimLoop loop = new SimLoop(world, "keeper", 100);
    private final Identity identity = new Identity();
    private FaultyDisk disk;
    private RingKeeper keeper;

    private static final class Identity implements ClusterIdentity {
        String storeId = TestRings.storeId("a");
        int incarnation = 1;
        String clusterId = "";
        boolean failing;

        @Override
        public String storeId() {
            return storeId;
        }

        @Override
        public int incarnation() {
            return incarnation;
        }

        @Override
        public String clusterId() {
            return clusterId;
        }

        @Override
        public void adopt(String adopted) throws IOException {
            if (failing) {
                throw new IOException("no space left");
            }
            clusterId = adopted;
        }
    }

    @BeforeEach
    void open() throws IOException {
        start(Integer.MAX_VALUE);
    }

    private void start(int failAt) throws IOException {
        Disk real = new FileDisk(directory);
        disk = new FaultyDisk(real, failAt);
        keeper = new RingKeeper(identity, disk, loop);
        keeper.open();
        world.runForMillis(1);
    }

    private RingDecision offer(RingTable table) {
        List<RingDecision> decisions = new ArrayList<>();
        keeper.offer(table, "test", decisions::add);
        world.runForMillis(1);
        assertThat(decisions).hasSize(1);
        return decisions.getFirst();
    }

    private void assertRefused(RingDecision decision, Cause cause, String... words) {
        assertThat(decision).isInstanceOfSatisfying(Refused.class, refused -> {
            assertThat(refused.cause()).isEqualTo(cause);
            for (String word : words) {
                assertThat(refused.reason()).contains(word);
            }
        });
    }

    @Test
    void aRestartingStoreLearnsOfItsExclusionFromTheMountedRingBeforeItServes() throws IOException {
        RingTable ring = first("a", "b", "c");
        offer(ring);
        List<Membership> memberships = new ArrayList<>();
        keeper = new RingKeeper(identity, disk, loop);
        keeper.listenMembership(loop, memberships::add);

        keeper.open(Optional.of(withoutThisStore(ring)));
        world.runForMillis(1);

        assertThat(memberships).doesNotContain(new Membership.Member()).last().isInstanceOf(Membership.NotInRing.class);
        assertThat(keeper.exclusionReason()).contains("excluded store " + identity.storeId, "PersistentVolumeClaim");
        assertThat(keeper.currentUnlessExcluded()).isNull();
        start(Integer.MAX_VALUE);
        assertThat(keeper.exclusionReason())
                .as("after a restart without the file")
                .isNotNull();
    }

    @Test
    void anOlderMountedRingDoesNotReplaceTheStoredOne() throws IOException {
        RingTable ring = first("a", "b", "c");
        offer(TestRings.next(ring));
        keeper = new RingKeeper(identity, disk, loop);

        keeper.open(Optional.of(Ring.require(ring)));
        world.runForMillis(1);

        assertThat(keeper.current().epoch()).isEqualTo(2);
    }

    @Test
    void anExclusionTakesEffectEvenIfTheRingCannotBeWritten() throws IOException {
        RingTable ring = first("a", "b", "c");
        offer(ring);
        start(0);

        assertRefused(offer(withoutThisStore(ring).table()), Cause.NOT_READY);

        assertThat(keeper.membership()).isInstanceOf(Membership.NotInRing.class);
        assertThat(keeper.isSeparatedFrom(TestRings.storeId("b"))).isTrue();
    }

    private Ring withoutThisStore(RingTable ring) {
        return ((RingCheck.Valid) ForcedRecovery.apply(Ring.require(ring), Set.of(identity.storeId))).ring();
    }

    @Test
    void theFirstRingSetsTheStoresClusterId() throws IOException {
        RingTable ring = first("a", "b", "c");
        assertThat(offer(ring)).isInstanceOf(Adopted.class);
        assertThat(keeper.current().table()).isEqualTo(ring);
        assertThat(identity.clusterId).isEqualTo(TestRings.CLUSTER_ID);
        assertThat(keeper.membership()).isEqualTo(new Membership.Member());
        assertThat(Files.readString(directory.resolve("ring.json"))).isEqualTo(RingJson.write(ring));
    }

    @Test
    void aRingIsDurableBeforeItIsUsed() {
        offer(first("a", "b", "c"));
        assertThat(disk.changes)
                .containsExactly(
                        "delete ring.json.tmp",
                        "create ring.json.tmp",
                        "write ring.json.tmp",
                        "force ring.json.tmp",
                        "rename ring.json.tmp ring.json",
                        "syncDirectory ");
    }

    @Test
    void aRingThatCannotBeMadeDurableIsNotUsedWhereverTheDiskFails() throws IOException {
        RingTable one = first("a", "b", "c");
        RingTable two = next(one);
        offer(one);
        for (int failAt = 0; failAt < 6; failAt++) {
            start(failAt);
            assertThat(keeper.current().table()).isEqualTo(one);
            assertRefused(offer(two), Cause.NOT_READY, "ring.json could not be persisted", "injected");
            assertThat(keeper.current().table()).as("after failure %d", failAt).isEqualTo(one);
            if (failAt == 5) {
                break; // The rename may or may not be durable, so a restart may find either ring.
            }
            assertThat(Files.readString(directory.resolve("ring.json"))).isEqualTo(RingJson.write(one));
        }
        start(Integer.MAX_VALUE);
        assertThat(offer(two)).isNotInstanceOf(Refused.class);
        assertThat(keeper.current().table()).isEqualTo(two);
    }

    @Test
    void noRingIsAdoptedIfTheClusterIdCannotBePersisted() {
        identity.failing = true;
        assertRefused(offer(first("a", "b", "c")), Cause.NOT_READY, "no space left");
        assertThat(keeper.current()).isNull();
        assertThat(disk.changes).isEmpty();
        identity.failing = false;
        assertThat(offer(first("a", "b", "c"))).isInstanceOf(Adopted.class);
    }

    @Test
    void theLatestRingIsLoadedAtStartup() throws IOException {
        RingTable two = next(first("a", "b", "c"));
        offer(first("a", "b", "c"));
        offer(two);
        start(Integer.MAX_VALUE);
        assertThat(keeper.current().table()).isEqualTo(two);
        assertRefused(offer(first("a", "b", "c")), Cause.OLDER, "epoch 1 is older than the current epoch 2");
        assertThat(offer(two)).isInstanceOf(AlreadyCurrent.class);
    }

    @Test
    void epochsMayBeSkippedButNeverGoBack() {
        RingTable one = first("a", "b", "c");
        offer(one);
        RingTable five = withHash(one.toBuilder().setEpoch(5).setPreviousHash(one.getHash()));
        assertThat(offer(five)).isInstanceOf(Adopted.class);
        assertRefused(offer(next(one)), Cause.OLDER);
        assertThat(keeper.current().epoch()).isEqualTo(5);
        assertThat(keeper.forks()).isZero();
    }

    @Test
    void sameEpochWithAnotherHashIsAForkCountedOnceForEachRing() {
        RingTable one = first("a", "b", "c");
        offer(one);
        RingTable fork = withHash(one.toBuilder().setCluster("other-hand"));
        assertRefused(offer(fork), Cause.FORK, fork.getHash(), one.getHash());
        assertRefused(offer(fork), Cause.FORK);
        assertThat(keeper.forks()).isEqualTo(1);
        assertThat(keeper.current().table()).isEqualTo(one);
        assertThat(keeper.membership()).isInstanceOf(Membership.Forked.class);
        assertThat(offer(next(one))).isInstanceOf(Adopted.class);
        assertThat(keeper.membership()).isEqualTo(new Membership.Member());
    }

    @Test
    void aForkReportedInAHeartbeatIsCounted() {
        RingTable one = first("a", "b", "c");
        keeper.onRingReported(storeId("b"), 1, "whatever");
        world.runForMillis(1);
        assertThat(keeper.forks()).as("no fork without a ring").isZero();
        offer(one);
        for (int i = 0; i < 10; i++) {
            keeper.onRingReported(storeId("b"), 1, one.getHash());
            keeper.onRingReported(storeId("b"), 2, "newer");
            keeper.onRingReported(storeId("c"), 1, "another");
        }
        world.runForMillis(1);
        assertThat(keeper.forks()).isEqualTo(1);
    }

    @Test
    void anotherClustersRingIsRefusedAlsoBeforeTheFirst() {
        identity.clusterId = TestRings.OTHER_CLUSTER_ID;
        assertRefused(
                offer(first("a", "b", "c")), Cause.OTHER_CLUSTER, TestRings.CLUSTER_ID, TestRings.OTHER_CLUSTER_ID);
        assertThat(keeper.current()).isNull();
    }

    @Test
    void anInvalidTableIsRefusedWithAReason() {
        assertRefused(offer(RingTable.getDefaultInstance()), Cause.INVALID, "epoch");
        RingTable one = first("a", "b", "c");
        assertRefused(offer(one.toBuilder().setCluster("changed").build()), Cause.INVALID, "hash");
    }

    @Test
    void aNewStoreThatTheRingDoesNotNameStaysWithoutRingAndCluster() {
        identity.storeId = TestRings.storeId("z");
        assertRefused(offer(first("a", "b", "c")), Cause.NOT_NAMED, "does not list store " + storeId("z"));
        assertThat(keeper.current()).isNull();
        assertThat(identity.clusterId).isEmpty();
        assertThat(keeper.membership()).isInstanceOf(Membership.NotInRing.class);
    }

    @Test
    void aRemovedMemberAdoptsTheRingAndReportsNotInRing() {
        List<Membership> memberships = new ArrayList<>();
        SimLoop listener = new SimLoop(world, "listener", 100);
        keeper.listenMembership(listener, memberships::add);
        RingTable one = first("a", "b", "c");
        offer(one);
        RingTable two = withHash(withoutMember(one));
        assertThat(offer(two)).isInstanceOf(Adopted.class);
        assertThat(keeper.current().epoch()).isEqualTo(2);
        assertThat(keeper.membership())
                .isInstanceOfSatisfying(
                        Membership.NotInRing.class,
                        membership -> assertThat(membership.reason()).contains("no longer lists"));
        assertThat(memberships).hasSize(3).last().isInstanceOf(Membership.NotInRing.class);
    }

    /** Otherwise it would keep offering its remaining data to the replicas of an outdated ring. */
    @Test
    void aFormerMemberKeepsAdoptingRingsEvenAfterARestart() throws IOException {
        RingTable one = first("a", "b", "c");
        offer(one);
        RingTable two = withHash(withoutMember(one));
        offer(two);
        RingTable three = withHash(nextBuilder(two));
        assertThat(offer(three)).isInstanceOf(Adopted.class);

        start(Integer.MAX_VALUE);
        assertThat(keeper.current().epoch()).isEqualTo(3);
        assertThat(offer(withHash(nextBuilder(three)))).isInstanceOf(Adopted.class);
        assertThat(keeper.membership()).isInstanceOf(Membership.NotInRing.class);
    }

    /**
     * Returns the successor of {@code before} without its first member. All partitions move to the other two members.
     */
    private static RingTable.Builder withoutMember(RingTable before) {
        RingTable.Builder table = nextBuilder(before).removeMembers(0);
        for (int p = 0; p < table.getPartitionsCount(); p++) {
            table.getPartitionsBuilder(p)
                    .clearReplicas()
                    .addReplicas(1)
                    .addReplicas(2)
                    .setChangedEpoch(2);
        }
        return table;
    }

    @Test
    void aRestoredVolumeIsRefusedByItsOwnRing() {
        RingTable.Builder table = first("a", "b", "c").toBuilder();
        table.getMembersBuilder(0).setIncarnation(4);
        identity.incarnation = 3;
        assertRefused(offer(withHash(table)), Cause.INVALID, "incarnation 4", "restored volume");
        assertThat(keeper.current()).isNull();
    }

    @Test
    void offersBeforeTheStoreIsOpenAreNotReady() {
        keeper = new RingKeeper(identity, disk, loop);
        assertRefused(offer(first("a", "b", "c")), Cause.NOT_READY, "recovering");
    }

    @Test
    void aCorruptRingFileFailsStartupBecauseAnOlderRingMightBeAcceptedWithoutIt() throws IOException {
        offer(first("a", "b", "c"));
        Path file = directory.resolve("ring.json");
        Files.writeString(file, Files.readString(file).replace("\"epoch\": 1", "\"epoch\": 2"));
        assertThatThrownBy(() -> start(Integer.MAX_VALUE))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("damaged");
        Files.writeString(file, "x".repeat(300_000));
        assertThatThrownBy(() -> start(Integer.MAX_VALUE)).hasMessageContaining("300000 bytes");
    }

    @Test
    void aRingFileOfAnotherClusterFailsStartup() {
        offer(first("a", "b", "c"));
        identity.clusterId = TestRings.OTHER_CLUSTER_ID;
        assertThatThrownBy(() -> start(Integer.MAX_VALUE)).hasMessageContaining(TestRings.OTHER_CLUSTER_ID);
    }

    @Test
    void aTemporaryFileLeftByACrashIsReplaced() throws IOException {
        Files.writeString(directory.resolve("ring.json.tmp"), "half a ri");
        assertThat(offer(first("a", "b", "c"))).isInstanceOf(Adopted.class);
        assertThat(directory.resolve("ring.json.tmp")).doesNotExist();
    }

    @Test
    void listenersGetEveryRingInOrderOnTheirLoopAndLateListenersGetTheCurrentOne() {
        SimLoop core = new SimLoop(world, "core", 100);
        List<Long> early = new ArrayList<>();
        keeper.listen(core, ring -> {
            assertThat(core.isCurrent()).isTrue();
            assertThat(keeper.current().epoch()).isGreaterThanOrEqualTo(ring.epoch());
            early.add(ring.epoch());
        });
        RingTable one = first("a", "b", "c");
        RingTable two = next(one);
        offer(one);
        offer(two);
        offer(next(two));
        List<Long> late = new ArrayList<>();
        keeper.listen(core, ring -> late.add(ring.epoch()));
        world.runForMillis(1);
        assertThat(early).containsExactly(1L, 2L, 3L);
        assertThat(late).containsExactly(3L);
    }
}
