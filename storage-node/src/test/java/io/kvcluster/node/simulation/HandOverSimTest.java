package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store drains a replica that it no longer owns before dropping it, and the drain always finishes. */
class HandOverSimTest {
    private static final long UNREACHABLE_MILLIS = 5_000;

    /**
     * After the move, no replica repairs with the store that left, and no hint exists for the write that only this
     * store holds.
     */
    @Test
    void drainsToAllTargetsBeforeDroppingTheReplica() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        script.putThatReachesOnly(move.leaving(), move.key(), "late");
        script.cluster.machines.stream()
                .filter(other -> other != move.leaving())
                .forEach(other -> script.cluster.network.partition(move.leaving().name, other.name));
        move.leaving().boot();
        script.awaitLeft(move);

        script.cluster.world.runForMillis(UNREACHABLE_MILLIS);
        script.awaitStored(move.leaving(), move.key(), true);
        move.targets().forEach(machine -> script.awaitStored(machine, move.key(), false));
        assertThat(Objects.requireNonNull(move.leaving().core())
                        .repair()
                        .report()
                        .drainingReplicas())
                .isPositive();

        script.cluster.machines.forEach(other -> script.cluster.network.heal(move.leaving().name, other.name));
        script.awaitStored(move.leaving(), move.key(), false);
        move.targets().forEach(machine -> script.awaitStored(machine, move.key(), true));
        script.awaitSettled();
        assertThat(script.get(move.targets().getFirst(), move.key(), ConsistencyLevel.ALL))
                .containsExactly("late");
    }

    /**
     * The other replicas run repair while the draining store is cut off. If the watermark passed a write that only this
     * store holds, one replica would drop the write as covered. Another, not yet aware of the watermark, would accept
     * and return it. After the two merged, a read would miss a value that an earlier read had returned.
     */
    @Test
    void noWatermarkPassesAnUndrainedWrite() {
        SimPlan.RepairPlan eager = new SimPlan.RepairPlan(100, 100, 3 * 3_600_000, 100);
        MoveScript script = new MoveScript(3, 2, 1, 2, eager, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        long written = move.leaving().clock.wallMillis();
        script.putThatReachesOnly(move.leaving(), move.key(), "late");
        script.cut(move.leaving(), script.othersThan(move.leaving()));
        move.leaving().boot();
        script.awaitLeft(move);

        script.cluster.world.runForMillis(UNREACHABLE_MILLIS);
        assertThat(move.targets()).allMatch(machine -> script.repairedUpToMillis(machine, move.partition()) <= written);

        script.heal();
        script.awaitStored(move.leaving(), move.key(), false);
        script.awaitSettled();
        assertThat(script.get(move.targets().getFirst(), move.key(), ConsistencyLevel.ALL))
                .containsExactly("late");
        script.await(
                "the watermark rises again",
                () -> move.targets().stream()
                        .allMatch(machine -> script.repairedUpToMillis(machine, move.partition()) > written));
    }

    /**
     * A quorum may require more replicas than still have their disks. The replicas that have them must then suffice.
     */
    @Test
    void aDrainFinishesAlthoughATargetLostItsDisk() {
        MoveScript script = new MoveScript(4, 3, MoveFault.NONE);
        script.operator.setDesired(5, 3);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        SimMachine loses = move.staying().getFirst();
        assertThat(script.put(move.sources().getLast(), move.key(), "kept", ConsistencyLevel.ALL))
                .isInstanceOf(Outcome.Applied.class);
        script.awaitStored(move.joining(), move.key(), true);

        loses.loseDisk();
        loses.boot();
        script.await("its new store is open", () -> loses.core() != null);
        script.operator.setPaused(false);

        script.awaitSettled();
        assertThat(script.get(move.joining(), move.key(), ConsistencyLevel.ALL)).containsExactly("kept");
    }

    /** One target replica is suspect until it has repaired with the other. The drain must not block that repair. */
    @Test
    void aDrainWaitsForTheRepairOfASuspectTarget() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        script.putThatReachesOnly(move.leaving(), move.key(), "late");
        script.cut(move.leaving(), script.othersThan(move.leaving()));
        move.leaving().boot();
        script.awaitLeft(move);

        drainWhileOneTargetIsSuspect(script, move);
    }

    /**
     * Makes the first target replica suspect and cuts it off from the second. It must repair with the second before it
     * can accept drained records.
     */
    private static void drainWhileOneTargetIsSuspect(MoveScript script, MoveScript.PausedMove move) {
        SimMachine doubts = move.targets().getFirst();
        SimMachine heals = move.targets().getLast();
        script.cut(doubts, List.of(heals));
        script.discardReplica(doubts, move.partition());

        move.targets().forEach(machine -> script.cluster.network.heal(move.leaving().name, machine.name));
        script.awaitStored(heals, move.key(), true);
        script.cluster.world.runForMillis(UNREACHABLE_MILLIS);
        script.heal();

        script.awaitSettled();
        assertThat(script.get(doubts, move.key(), ConsistencyLevel.ALL)).containsExactly("late");
    }

    /**
     * The leaving store started a repair session that never finished. Its drain uses the same message types, and must
     * not keep that session alive. Otherwise the peer would stay too busy to repair the suspect replica, for which the
     * drain waits.
     */
    @Test
    void anAbortedRepairSessionKeepsNoReplicaBusy() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        SimMachine heals = move.targets().getLast();
        script.putThatReachesOnly(move.leaving(), move.key(), "late");
        move.leaving().boot();
        script.await(
                "the node has restarted",
                () -> script.ring().equals(move.leaving().ring()));
        // lets the repair sessions triggered by the restart finish
        script.cluster.world.runForMillis(UNREACHABLE_MILLIS);
        script.cluster.network.slow(move.leaving().name, heals.name, 400_000_000);
        script.triggerRepair(move.leaving(), move.partition());
        script.await("a repair session begins", () -> script.isRepairingWith(move.leaving(), move.partition(), heals));
        script.cluster.world.runForMillis(500); // the peer has received the request, and its response is in flight
        script.cut(move.leaving(), script.othersThan(move.leaving()));
        script.awaitLeft(move);

        drainWhileOneTargetIsSuspect(script, move);
    }

    /**
     * The other replicas have a newer version, so the draining store's record differs from theirs. That record is
     * unreadable.
     */
    @Test
    void aDamagedSupersededRecordDoesNotBlockTheDrain() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        assertThat(script.put(move.leaving(), move.key(), "older", ConsistencyLevel.ALL))
                .isInstanceOf(Outcome.Applied.class);
        script.awaitStored(move.leaving(), move.key(), true);
        script.cut(move.leaving(), script.othersThan(move.leaving()));
        script.awaitLeft(move);
        assertThat(script.put(move.targets().getFirst(), move.key(), "newer", ConsistencyLevel.ALL))
                .isInstanceOf(Outcome.Applied.class);
        script.damage(move.leaving(), "older");

        script.heal();

        script.awaitSettled();
        script.awaitStored(move.leaving(), move.key(), false);
        assertThat(script.get(move.targets().getFirst(), move.key(), ConsistencyLevel.ALL))
                .containsExactly("newer");
    }

    /** The record is discarded only after every store that might hold it has reported that it does not. */
    @Test
    void aDamagedRecordIsDiscardedOnlyAfterAllReplicasWereQueried() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        script.putThatReachesOnly(move.leaving(), move.key(), "damaged");
        script.cut(move.leaving(), script.othersThan(move.leaving()));
        move.leaving().boot();
        script.await(
                "the node has restarted",
                () -> script.ring().equals(move.leaving().ring()));
        script.damage(move.leaving(), "damaged");
        script.cluster.network.heal(move.leaving().name, move.targets().getFirst().name);
        script.awaitLeft(move);

        script.cluster.world.runForMillis(2 * UNREACHABLE_MILLIS);
        script.awaitStored(move.leaving(), move.key(), true);

        script.heal();
        script.awaitSettled();
        script.awaitStored(move.leaving(), move.key(), false);
        assertThat(script.get(move.targets().getFirst(), move.key(), ConsistencyLevel.ALL))
                .isEmpty();
    }

    /**
     * A watermark update is pending on a slow disk when the store leaves the partition. With no replicas to compare
     * with, the watermark must not rise further. Otherwise, when the store rejoins, the complete replicas would
     * conclude that they had missed a repair and discard their data.
     */
    @Test
    @Tag("tier2")
    void theWatermarkOfAStoreThatLeftStaysAsItWas() {
        SimPlan.RepairPlan eager = new SimPlan.RepairPlan(50, 100, 3 * 3_600_000, 100);
        MoveScript script = new MoveScript(3, 2, 1, 2, eager, MoveFault.NONE);
        SimMachine any = script.cluster.machines.getFirst();
        List<Key> keys = IntStream.range(0, SimCluster.PARTITIONS)
                .mapToObj(script::keyOf)
                .toList();
        keys.forEach(key ->
                assertThat(script.put(any, key, "kept", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class));
        script.cluster.machines.forEach(machine -> machine.timed.forceNanos(400_000_000));
        Map<String, DepartedReplica> left = new TreeMap<>();
        Map<String, Integer> joins = new TreeMap<>();
        script.watch(() -> script.cluster.machines.forEach(machine -> trackWatermarks(machine, left, joins)));

        // The timing of the update depends on the other nodes, so scale up and down until a store leaves while one is
        // pending.
        for (int round = 0; round < 2 || (round < 30 && !anyUpdateWasPending(left)); round++) {
            for (int machines : List.of(4, 3)) {
                script.operator.setDesired(machines, 2);
                script.awaitSettled();
            }
        }

        assertThat(left.values().stream().filter(each -> each.raised > 1).map(each -> each.where))
                .as(
                        "replicas whose watermark rose more than once after the store left (one update may have been pending)")
                .isEmpty();
        assertThat(anyUpdateWasPending(left))
                .as("an update was pending when a store left")
                .isTrue();
        assertThat(script.cluster.machines).noneMatch(machine -> machine.emptied);
        keys.forEach(
                key -> assertThat(script.get(any, key, ConsistencyLevel.ALL)).containsExactly("kept"));
    }

    /** Tracks the watermark of a partition after a store has left it. */
    private static final class DepartedReplica {
        final String where;
        long watermark;
        int raised;

        DepartedReplica(String where, long watermark) {
            this.where = where;
            this.watermark = watermark;
        }
    }

    private static boolean anyUpdateWasPending(Map<String, DepartedReplica> left) {
        return left.values().stream().anyMatch(each -> each.raised == 1);
    }

    private static void trackWatermarks(
            SimMachine machine, Map<String, DepartedReplica> left, Map<String, Integer> joins) {
        NodeCore core = machine.core();
        Ring ring = machine.ring();
        if (core == null || ring == null) {
            return;
        }
        String storeId = core.store().identity().storeIdText();
        for (int p = 0; p < SimCluster.PARTITIONS; p++) {
            String copy = machine.name + " " + storeId + " partition " + p;
            long watermark = core.store().repairedUpTo(p);
            if (ring.isHolder(p, storeId)) {
                joins.merge(copy, left.containsKey(copy + " left " + joins.get(copy)) ? 1 : 0, Integer::sum);
            } else if (joins.containsKey(copy)) {
                DepartedReplica since = left.computeIfAbsent(
                        copy + " left " + joins.get(copy), where -> new DepartedReplica(where, watermark));
                since.raised += watermark > since.watermark ? 1 : 0;
                since.watermark = watermark;
            }
        }
    }

    /** During a move, writes need the joining replicas, which accept no writes until their copy has begun. */
    @Test
    void noWriteWaitsForCopiesThatBeginOneAfterTheOther() {
        MoveScript script = new MoveScript(3, 3, MoveFault.NONE);
        List<Key> keys = IntStream.range(0, SimCluster.PARTITIONS)
                .mapToObj(script::keyOf)
                .toList();
        SimMachine stays = script.cluster.machines.getFirst();
        script.operator.setDesired(6, 3);
        script.await(
                "partitions move",
                () -> IntStream.range(0, SimCluster.PARTITIONS).anyMatch(script.ring()::moves));

        long longest = 0;
        int moving = 0;
        while (!script.operator.settled()) {
            for (Key key : keys) {
                moving += script.ring().moves(script.ring().partitionOf(key.bytes())) ? 1 : 0;
                longest = Math.max(longest, millisUntilWritten(script, stays, key));
            }
        }

        assertThat(moving).as("writes while their partition moved").isGreaterThan(100);
        assertThat(longest)
                .as("longest write in milliseconds (the repair tick is 100)")
                .isLessThan(50);
    }

    /** Retries writes that a ring change refused, as a client does. */
    private static long millisUntilWritten(MoveScript script, SimMachine machine, Key key) {
        long asked = script.cluster.world.nanos();
        Outcome outcome;
        do {
            outcome = script.put(machine, key, "moves", ConsistencyLevel.QUORUM);
        } while (outcome instanceof Outcome.NotApplied);
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
        return (script.cluster.world.nanos() - asked) / 1_000_000;
    }

    /**
     * Clearing the suspect flag takes longer than one repair tick. The replica must not be treated as newly suspect
     * during that time.
     */
    @Test
    void aCopyOnASlowDiskCompletesOnlyOnce() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        script.await("the new machine is there", () -> script.cluster.machines.size() == 4);
        script.cluster.machines.getLast().timed.forceNanos(400_000_000);
        for (int i = 0; i < 400; i++) {
            Key key = Key.of("key-" + i % 40);
            script.cluster.machines.forEach(machine -> script.send(machine, key, "busy"));
            script.cluster.world.runForMillis(20);
        }

        script.awaitSettled();
    }
}
