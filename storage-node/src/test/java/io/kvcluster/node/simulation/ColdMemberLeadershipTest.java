package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Raft leadership while members warm up. */
class ColdMemberLeadershipTest {
    private static int led(SimMachine machine) {
        return core(machine).groups().report().led();
    }

    private static long electionsWon(SimMachine machine) {
        return core(machine).groups().report().electionsWon();
    }

    /** Writes each partition in turn, and returns the longest latency. */
    private static long slowestWrite(StrongScript strong, SimMachine coordinator, int millis) {
        List<Key> keys = IntStream.range(0, SimCluster.PARTITIONS)
                .mapToObj(strong.script::keyOf)
                .toList();
        long slowest = 0;
        long end = strong.nowMillis() + millis;
        for (int i = 0; strong.nowMillis() < end; i++) {
            long start = strong.nowMillis();
            applied(strong.script.put(coordinator, keys.get(i % keys.size()), "v", ConsistencyLevel.STRONG));
            slowest = Math.max(slowest, strong.nowMillis() - start);
        }
        return slowest;
    }

    @Test
    @Tag("tier2")
    void leadershipReturnsAfterTheWarmUpWithoutStallingWrites() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        SimMachine restarted = strong.leader();
        SimMachine coordinator = strong.followers().getFirst();
        int before = led(restarted);
        strong.takeDown(restarted);
        strong.runForMillis(12_000);

        restarted.staysCold = true;
        restarted.bringOnline();
        strong.runForMillis(12_000);
        assertThat(electionsWon(restarted)).isZero();

        restarted.staysCold = false;
        assertThat(slowestWrite(strong, coordinator, 6_000)).isLessThan(45);
        assertThat(led(restarted)).isEqualTo(before);
    }

    @Test
    @Tag("tier2")
    void theGroupsOfSingleLeaderModeMoveTogether() {
        StrongScript strong = StrongScript.singleLeader(3, 2, NodeSetup.DEFAULT);
        SimMachine primary = strong.leader();

        primary.staysCold = true;
        assertThat(strong.millisUntil("it leads no group", () -> led(primary) == 0))
                .isLessThanOrEqualTo(500);
        strong.runForMillis(12_000);
        primary.staysCold = false;
        assertThat(strong.millisUntil("it leads all groups", () -> led(primary) == SimCluster.PARTITIONS))
                .isLessThanOrEqualTo(500);
    }

    @Test
    void theWarmFollowerReplacesAKilledLeaderAtOnce() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        SimMachine leader = strong.leader();
        SimMachine cold = strong.followers().getFirst();
        SimMachine warm = strong.followers().getLast();
        cold.staysCold = true;
        strong.script.await("the cold member has transferred its groups", () -> led(cold) == 0);
        strong.runForMillis(500);
        long won = electionsWon(cold);

        leader.kill();

        assertThat(strong.millisUntil("it leads all groups", () -> led(warm) == SimCluster.PARTITIONS))
                .isLessThanOrEqualTo(100);
        assertThat(electionsWon(cold)).isEqualTo(won);
        applied(strong.script.put(cold, strong.key, "new", ConsistencyLevel.STRONG));
    }

    @Test
    void aStoppingLeaderTransfersToTheWarmFollower() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        SimMachine leader = strong.leader();
        SimMachine cold = strong.followers().getFirst();
        SimMachine warm = strong.followers().getLast();
        cold.staysCold = true;
        strong.script.await("the cold member has transferred its groups", () -> led(cold) == 0);
        strong.runForMillis(500);
        long won = electionsWon(cold);

        leader.stop();

        strong.script.await("it leads all groups", () -> led(warm) == SimCluster.PARTITIONS);
        assertThat(electionsWon(cold)).isEqualTo(won);
    }

    @Test
    void aDormantGroupElectsAWarmMember() {
        MoveScript script = new MoveScript(3, 3, 2, 2, NodeSetup.DEFAULT);
        SimMachine cold = script.cluster.machines.getFirst();
        cold.staysCold = true;
        script.awaitSettled();
        script.cluster.world.runForMillis(1_000);

        for (int partition = 0; partition < SimCluster.PARTITIONS; partition++) {
            applied(script.put(cold, script.keyOf(partition), "v", ConsistencyLevel.STRONG));
        }

        assertThat(electionsWon(cold)).isZero();
    }

    @Test
    void membersThatAllWarmUpElectLeaders() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, "old");
        strong.replicas().forEach(SimMachine::kill);
        strong.replicas().forEach(machine -> machine.staysCold = true);
        strong.replicas().forEach(SimMachine::boot);

        assertThat(strong.get(strong.key)).containsExactly("old");
        strong.runForMillis(1_000);
        assertThat(strong.replicas()).allMatch(machine -> led(machine) > 0);
    }

    @Test
    void aRestartedMemberCatchesUpFromItsStartUntilItsIdleGroupsHaveALeader() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        SimMachine restarted = strong.followers().getFirst();
        strong.takeDown(restarted);
        strong.put(strong.key, "missed");
        strong.script.cut(restarted, strong.script.othersThan(restarted));

        restarted.bringOnline();
        strong.script.await("the store is open", () -> restarted.core() != null);
        strong.script.watch(
                () -> assertThat(core(restarted).groups().catchingUp()).isTrue());
        long end = strong.nowMillis() + 2_000;
        strong.script.await("two seconds pass", () -> strong.nowMillis() >= end);
        strong.script.watch(() -> {});

        strong.script.heal();
        strong.script.await(
                "it is linked",
                () -> strong.script.cluster.converged(strong.script.ring().epoch()));
        assertThat(strong.millisUntil(
                        "it has caught up", () -> !core(restarted).groups().catchingUp()))
                .isLessThanOrEqualTo(500);
    }
}
