package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.resp.MemoryConnection;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.raft.GroupMessage;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Partitions that share a Raft log (ADR 67), on nodes with two loops. */
class SharedLogTest extends SharedLogScript {
    @Test
    void aTransactionInOneLogNeedsNoOtherLeader() {
        share();
        script.awaitSettled();
        AtomicInteger steps = new AtomicInteger();
        gate.hold(sent -> sent.message().hasTxnStep() && steps.incrementAndGet() > 0);

        assertThat(run(script, second, mset(100, "v"), "GET k99")).containsExactly("OK", "v");
        assertThat(steps).hasValue(0);
        assertThat(StrongScript.core(first).groups().led()).hasSize(SimCluster.PARTITIONS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRedisTransactionHasUpTo4096Keys(boolean shared) {
        if (shared) {
            share();
        }

        assertThat(run(script, second, mset(4_096, "v"), "GET k4095")).containsExactly("OK", "v");
        assertThat(run(script, second, mset(4_097, "w")).getFirst()).contains("4097 keys", "limit of 4096");
        assertThat(run(script, second, "DEL " + String.join(" ", each(4_096, i -> "k" + i))))
                .containsExactly("4096");
    }

    @Test
    void theWritesOfAPipelineShareAnEntry() {
        share();
        run(script, first, mset(4, "old"));
        script.cluster.world.runForMillis(1_500);
        long before = new ReplicaProbe(script, first, 0).storedEntries();

        assertThat(run(script, first, each(4, i -> "SET k" + i + " new"))).containsOnly("OK");
        script.cluster.world.runForMillis(1_500);

        assertThat(new ReplicaProbe(script, first, 0).storedEntries()).isLessThanOrEqualTo(before + 2);
    }

    @Test
    void transactionsOnTwoLoopsLoseNoUpdate() {
        share();
        script.awaitSettled();
        Key other = script.keyOf(0);
        for (int i = 0; i < 20; i++) {
            submit(first, increment(other, key));
            submit(first, increment(key));
        }

        assertAllCommit();
        assertValue(first, "40");
    }

    @Test
    void transactionsWithOppositeHomesDoNotDeadlock() {
        share();
        script.awaitSettled();
        Key other = script.keyOf(0);
        for (int i = 0; i < 20; i++) {
            submit(first, increment(other, key));
            submit(first, increment(key, other));
        }

        assertAllCommit();
    }

    /** One of the transfers starts while the proposal is on its way from the other loop. */
    @Test
    void proposalsOutlastALeadershipTransferThatFails() {
        share();
        script.awaitSettled();
        put(first, "0");
        gate.hold(sent -> sent.isRaft(0, GroupMessage::hasTakeOver));
        SimWorld world = script.cluster.world;
        for (int events = 0; events < 10; events++) {
            submit(first, increment(key));
            long until = world.executedEvents() + events;
            world.runUntil("the transfer is due", 1_000, () -> world.executedEvents() >= until);
            StrongScript.core(first).groups().transferLeadership(() -> {});
            world.runForMillis(4_000);
        }

        assertAllCommit();
        assertValue(first, "10");
    }

    /** The probe makes the log's own loop store its records at once, while the other one waits for a batch. */
    @Test
    void anEntryIsKeptUntilEveryLoopHasStoredIt() {
        share();
        for (int delay = 0; delay < 1_000; delay += 250) {
            script.cluster.world.runForMillis(2_000 + delay);
            put(first, "after " + delay);
            StrongScript.applied(script.put(first, script.keyOf(0), "x".repeat(2_000), ConsistencyLevel.STRONG));
            script.cluster.world.runForMillis(200);
            script.cluster.machines.forEach(machine -> new ReplicaProbe(script, machine, 0).storedEntries());
            script.cluster.world.runForMillis(600);

            script.cluster.machines.forEach(SimMachine::kill);
            restart(script);

            assertValue(first, "after " + delay);
        }
    }

    @Test
    void aDamagedValueStopsNoOtherPartition() {
        share();
        put(first, "damaged value");
        restart(script);
        script.cluster.world.runForMillis(3_000);
        SimMachine leader = script.leader(1);
        script.damage(leader, "damaged value");
        leader.kill();
        leader.boot();

        for (int i = 0; i < 100; i++) {
            submit(second, increment(script.keyOf(0)), 2_000);
            script.cluster.world.runForMillis(100);
        }

        assertAllCommit();
        assertValue(leader, "damaged value");
    }

    @ParameterizedTest
    @EnumSource(FullDisks.Deletes.class)
    @Tag("tier2")
    @Tag("transaction")
    void everyKindOfDeleteRestoresWritesOnFullDisks(FullDisks.Deletes way) {
        MoveScript small = ScopedValue.where(MoveScript.LOOPS, 2).call(() -> start(3, NodeSetup.DEFAULT));
        share(small);
        FullDisks disks = new FullDisks(small);
        disks.fill();
        disks.empty(way);
    }

    /** A key's context has an entry for each incarnation of a store that has written it. */
    private KeyRecord withLongHistory(KeyOwnership ownership, Function<Dot, Sibling> sibling) {
        Dot dot = new Dot(Hlc.of(first.clock.wallMillis(), 0), new Actor(7, 1));
        Context history = Context.of(IntStream.rangeClosed(1, 4_000)
                .mapToObj(incarnation -> new Context.Entry(new Actor(7, incarnation), dot.hlc() - incarnation + 1))
                .toList());
        return new KeyRecord(ownership, List.of(sibling.apply(dot)), history);
    }

    /** A single leader's lock in another log writes a tombstone for each released key. */
    @Test
    @Tag("tier2")
    @Tag("transaction")
    void aLockWhoseEntryWouldNotFitASegmentIsRefused() {
        script.operator.setSingleLeaderMode(2);
        script.awaitSettled();
        script.cluster.machines.forEach(machine -> machine.disk.capacity(128 << 20));
        holdRepair(); // No tombstone is collected.
        KeyRecord released = withLongHistory(KeyOwnership.RELEASED, Sibling::tombstone);
        List<Key> keys = Stream.iterate(0, i -> i + 1)
                .map(i -> Key.of("k" + i))
                .filter(each -> script.ring().partitionOf(each.bytes()) == 1)
                .limit(110)
                .toList();
        for (SimMachine machine : script.cluster.machines) {
            keys.forEach(each -> new ReplicaProbe(script, machine, 1).merge(each, released));
        }

        submit(
                first,
                increment(
                        Stream.concat(Stream.of(script.keyOf(0)), keys.stream()).toArray(Key[]::new)));
        script.cluster.world.runForMillis(6_000);

        assertThat(script.cluster.violation()).as("value").isEmpty();
        StrongScript.refused(outcomes.getLast(), Reason.OVERLOADED);
        put(first, "the leader still serves");
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    void aTransactionWhoseEntryWouldNotFitASegmentIsRefused() {
        share();
        script.cluster.machines.forEach(machine -> machine.disk.capacity(128 << 20));
        KeyRecord record = withLongHistory(KeyOwnership.LEADERLESS, dot -> Sibling.value(dot, new byte[] {'v'}));
        for (String name : each(110, i -> "k" + i)) {
            int partition = script.ring().partitionOf(Key.of(name).bytes());
            script.cluster.machines.forEach(
                    machine -> new ReplicaProbe(script, machine, partition).merge(Key.of(name), record));
            assertThat(run(script, first, "APPEND " + name + " v")).containsExactly("2");
        }

        MemoryConnection client = connect(first).send(mset(110, "w"));
        script.cluster.world.runForMillis(5_000);

        assertThat(script.cluster.violation()).as("value").isEmpty();
        assertThat(client.replies().getFirst()).contains("version history", "7340032");
        assertThat(run(script, first, "GET k0", mset(2, "w"), "GET k0")).containsExactly("vv", "OK", "w");
    }
}
