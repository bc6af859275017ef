package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.PARTITION;
import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A Raft group elects a leader whenever no acknowledged write can be missing, and otherwise only after a forced recovery. Write quorum 0 is leaderless mode. */
class GroupRecoveryTest {
    private static final String VALUE = "acknowledged-value";

    @ParameterizedTest(name = "{0} replicas, write quorum {1}, {2} lose power")
    @CsvSource({"3, 0, 2", "3, 0, 3", "3, 1, 1", "3, 1, 3", "3, 3, 3", "1, 0, 1", "2, 1, 2", "5, 2, 4"})
    @Tag("tier2")
    void powerLossUnderPeriodicDurabilityLosesNoStrongWrite(int replicas, int write, int victims) {
        StrongScript strong = StrongScript.of(replicas, write, NodeSetup.DEFAULT.periodic(1_000));
        strong.script.cluster.machines.forEach(machine -> machine.lostData = true);
        strong.put(strong.key, VALUE);

        strong.replicas().subList(0, victims).forEach(SimMachine::losePower);
        strong.runForMillis(5_000);

        assertThat(strong.get(strong.key)).containsExactly(VALUE);
        strong.put(strong.key, "next");
    }

    @ParameterizedTest(name = "{0} replicas, write quorum {1}, leader damaged: {2}, and {3} followers")
    @CsvSource({
        "3, 1, false, 1",
        "3, 1, false, 2",
        "3, 1, true, 0",
        "3, 0, true, 1",
        "3, 0, false, 2",
        "2, 1, true, 0",
        "5, 2, true, 3"
    })
    @Tag("tier2")
    void aDamagedEntryIsRestoredFromTheReplicaThatHasIt(int replicas, int write, boolean leader, int followers) {
        StrongScript strong = written(replicas, write);
        List<SimMachine> victims = new ArrayList<>(strong.followers().subList(0, followers));
        if (leader) {
            victims.add(strong.leader());
        }

        victims.forEach(machine -> damageEntry(strong, machine));
        victims.forEach(SimMachine::boot);
        strong.runForMillis(5_000);

        assertThat(strong.get(strong.key)).containsExactly(VALUE);
        strong.put(strong.key, "next");
        strong.script.awaitSettled();
    }

    @ParameterizedTest(name = "the leader restarts too: {0}")
    @ValueSource(booleans = {false, true})
    void theOnlyHolderOfWritesLeadsAgainAfterAFollowerLostUnknownData(boolean restarts) {
        StrongScript strong = written(3, 1);
        SimMachine leader = strong.leader();
        List<SimMachine> followers = strong.followers();
        strong.takeDown(followers.getLast());

        strong.script.discardReplica(followers.getFirst(), PARTITION);
        strong.runForMillis(3_000);
        if (restarts) {
            leader.kill();
            leader.boot();
        }
        followers.getLast().bringOnline();
        strong.runForMillis(3_000);

        assertThat(strong.get(strong.key)).containsExactly(VALUE);
        strong.put(strong.key, "next");
    }

    @ParameterizedTest(name = "{0} replicas, write quorum {1}, {2} lose unknown data")
    @CsvSource({"3, 1, 1", "3, 0, 2", "2, 1, 1", "5, 0, 4"})
    void aPossibleLossOfAcknowledgedWritesWaitsForAForcedRecovery(int replicas, int write, int victims) {
        StrongScript strong = written(replicas, write);
        SimMachine leader = strong.leader();
        List<SimMachine> damaged = new ArrayList<>(strong.followers().subList(0, victims - 1));
        damaged.add(leader);

        loseUnknownData(strong, damaged);
        assertNeedsRecovery(strong, leader);
        strong.script.operator.forceRecovery(Set.of());

        assertThat(strong.get(strong.key)).containsExactly(VALUE);
        strong.put(strong.key, "next");
        strong.script.awaitSettled();
        strong.script.await(
                "the group is no longer reported",
                () -> core(leader).groups().health().leaderless().isEmpty());
    }

    @Test
    void anUnfinishedTransferDoesNotHideWhichReplicaLedLast() {
        StrongScript strong = written(3, 1);
        SimMachine damaged = strong.followers().getLast();
        strong.script.cut(damaged, strong.script.othersThan(damaged));
        // The successor gets the leader's vote, but not the third.
        core(strong.leader()).groups().transferLeadership(() -> {});

        loseUnknownData(strong, List.of(damaged));

        assertThat(strong.get(strong.key)).containsExactly(VALUE);
    }

    @Test
    void leadershipIsNotTransferredWhileNoElectionCanFinish() {
        StrongScript strong = StrongScript.singleLeader(3, 1, NodeSetup.DEFAULT);
        SimMachine leader = strong.leader();
        strong.takeDown(strong.followers().getLast());

        core(leader).groups().transferLeadership(() -> {});
        strong.runForMillis(3_000);

        applied(strong.script.put(leader, strong.key, "next", ConsistencyLevel.STRONG));
    }

    @Test
    void aForcedRecoveryDoesNotCoverALaterLoss() {
        StrongScript strong = written(3, 0);
        loseUnknownData(strong, strong.replicas());
        strong.script.operator.forceRecovery(Set.of());
        assertThat(strong.get(strong.key)).containsExactly(VALUE);
        strong.script.awaitSettled();

        loseUnknownData(strong, strong.replicas());

        assertNeedsRecovery(strong, strong.replicas().getFirst());
    }

    @Test
    void aSingleReplicaWithADamagedEntryKeepsItsOtherKeys() {
        StrongScript strong = written(1, 0);
        Key other = strong.keys(1).getFirst();
        strong.put(other, "later");
        strong.runForMillis(1_500);
        SimMachine only = strong.leader();
        damageEntry(strong, only);
        only.boot();
        strong.runForMillis(10_000);

        assertNeedsRecovery(strong, only);
        strong.script.operator.forceRecovery(Set.of());

        assertThat(strong.get(other)).containsExactly("later");
        assertThat(strong.get(strong.key)).containsExactly(VALUE);
    }

    @Test
    void aSingleReplicaKeepsTheIntactEntriesThatWereNotAppliedBeforeACrash() {
        StrongScript strong = StrongScript.of(1, 0, NodeSetup.DEFAULT.with(GroupSettings.DEFAULT));
        SimMachine only = strong.leader();
        only.lostData = true;
        List<Key> others = strong.keys(3);
        strong.put(others.get(0), "before the damage");
        strong.put(strong.key, VALUE);
        strong.put(others.get(1), "overwritten");
        strong.put(others.get(1), "after the damage");
        strong.put(others.get(2), "last");

        damageEntry(strong, only);
        only.boot();
        strong.runForMillis(10_000);
        refused(strong.script.put(only, strong.key, "refused", ConsistencyLevel.STRONG), Reason.NO_LEADER);
        strong.script.operator.forceRecovery(Set.of());

        assertThat(others.stream().flatMap(key -> strong.get(key).stream()))
                .containsExactly("before the damage", "after the damage", "last");
    }

    @Test
    void aGroupThatLostEveryTraceDoesNotStartEmptyWhenTheDamageIsFoundLate() throws IOException {
        StrongScript strong = written(1, 0);
        sealSegment(strong);
        SimMachine only = strong.leader();
        List<String> withTheGroup = only.disk.list("log").stream()
                .filter(file -> file.endsWith(".hints"))
                .sorted()
                .toList();
        sealSegment(strong);
        strong.put(keysElsewhere(strong).findFirst().orElseThrow(), "shows that the node uses Raft");
        only.kill();
        for (String index : withTheGroup) {
            only.disk.delete("log/" + index); // only a scan after the start finds the damage
            String segment = "log/" + index.replace(".hints", ".seg");
            for (int at = 128; at < only.disk.content(segment).length; at += 16) {
                only.disk.flipBit(segment, at, 0);
            }
        }

        only.boot();
        strong.runForMillis(10_000);

        refused(strong.script.put(only, strong.key, "refused", ConsistencyLevel.STRONG), Reason.NO_LEADER);
        assertThat(core(only).groups().health().leaderless()).contains(PARTITION);
    }

    @Test
    void aRestartDuringACopyIsNoLossOfRaftData() {
        MoveScript script = new MoveScript(3, 1, MoveFault.NONE);
        SimMachine leaving = script.cluster.machines.getLast();
        script.cut(leaving, script.othersThan(leaving)); // no copy can finish
        script.operator.setDesired(2, 1);
        MoveScript.PausedMove move = script.pauseNextMove();
        script.cluster.world.runForMillis(500);
        assertThat(core(move.joining()).store().isSuspect(move.partition())).isTrue();
        move.joining().kill();
        move.joining().boot();
        script.cluster.world.runForMillis(500);
        script.heal();
        script.operator.setPaused(false);
        script.awaitSettled();

        script.electLeaders();

        applied(script.put(move.joining(), move.key(), VALUE, ConsistencyLevel.STRONG));
    }

    @Test
    void aSlowDiskDoesNotDeposeALeaderThatCannotBeReplaced() {
        StrongScript strong = StrongScript.singleLeader(3, 1, NodeSetup.DEFAULT);
        SimMachine leader = strong.leader();
        strong.takeDown(strong.followers().getFirst());

        strong.put(strong.key, "renews the timestamp reservation");
        strong.runForMillis(10);

        leader.timed.forceNanos(6_000_000_000L);
        AtomicReference<Outcome> slow = strong.script.putAsync(leader, strong.key, "slow", ConsistencyLevel.STRONG);
        strong.runForMillis(2_500);
        leader.timed.forceNanos(200_000);
        strong.script.await("the slow write ends", () -> slow.get() != null);

        applied(strong.script.put(leader, strong.key, "next", ConsistencyLevel.STRONG));
    }

    /** The value is in each replica's Raft log, which retains it, and in its records. */
    private static StrongScript written(int replicas, int write) {
        StrongScript strong = StrongScript.of(replicas, write, NodeSetup.DEFAULT.with(GroupSettings.DEFAULT));
        strong.put(strong.key, VALUE);
        sealSegment(strong);
        strong.runForMillis(1_500);
        strong.script.cluster.machines.forEach(machine -> machine.lostData = true);
        return strong;
    }

    /** The index file of a sealed segment identifies a damaged entry. In the active segment, damage may have hit anything. */
    private static void sealSegment(StrongScript strong) {
        keysElsewhere(strong)
                .limit(9)
                .forEach(key -> applied(strong.script.put(
                        strong.leader(), key, "f".repeat(SimCluster.SEGMENT_BYTES / 8), ConsistencyLevel.ALL)));
    }

    /** Keys of other partitions on the same replicas. */
    private static Stream<Key> keysElsewhere(StrongScript strong) {
        Ring ring = strong.script.ring();
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Key.of("filler-" + i))
                .filter(key -> ring.partitionOf(key.bytes()) != PARTITION
                        && ring.replicas(ring.partitionOf(key.bytes())).containsAll(ring.replicas(PARTITION)));
    }

    /** Kills the process, and flips a bit in the first copy of the value on its disk: the Raft entry. */
    private static void damageEntry(StrongScript strong, SimMachine machine) {
        machine.kill();
        for (String file : machine.disk.list("log").stream().sorted().toList()) {
            int at = new String(machine.disk.content("log/" + file), StandardCharsets.ISO_8859_1).indexOf(VALUE);
            if (at >= 0) {
                machine.disk.flipBit("log/" + file, at, 0);
                return;
            }
        }
        throw new AssertionError("the log of " + machine.name + " lacks " + strong.key);
    }

    /** Damages the machines simultaneously, so that no leader can restore one before the next is damaged. */
    private static void loseUnknownData(StrongScript strong, List<SimMachine> machines) {
        machines.forEach(machine -> strong.script.cut(machine, strong.script.othersThan(machine)));
        machines.forEach(machine -> strong.script.markSuspect(machine, PARTITION));
        strong.runForMillis(1_000);
        strong.script.heal();
        strong.runForMillis(10_000);
    }

    private static void assertNeedsRecovery(StrongScript strong, SimMachine machine) {
        refused(strong.script.put(machine, strong.key, "refused", ConsistencyLevel.STRONG), Reason.NO_LEADER);
        assertThat(core(machine).groups().health().leaderless()).containsExactly(PARTITION);
        assertThat(core(machine).groups().health().incomplete()).containsExactly(PARTITION);
    }
}
