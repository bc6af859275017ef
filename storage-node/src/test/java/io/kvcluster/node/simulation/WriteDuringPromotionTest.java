package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key is promoted while one replica still lacks a leaderless write. That write must take effect exactly once. */
class WriteDuringPromotionTest {
    static final String OUTCOME = "the outcome of the missed write";
    static final String VALUE = "the value in the end";

    private static final long MILLIS = 1_000_000;

    /**
     * The coordinator of the third write is unaware of the first, and so are the replicas that the promotion reads. The
     * key's context therefore no longer covers the first write.
     */
    @Test
    void aWriteThatWasReplacedTwiceDoesNotComeBack() {
        MoveScript script = new MoveScript(5, 5, 3, 3, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leads = script.leader(0);
        List<SimMachine> others = script.othersThan(leads);
        SimMachine writes = others.get(0);
        SimMachine replaces = others.get(1);
        SimMachine knowsLittle = others.get(2);

        script.cut(knowsLittle, script.othersThan(knowsLittle));
        AtomicReference<Outcome> first = script.putAsync(writes, key, "first", ConsistencyLevel.ALL);
        script.othersThan(knowsLittle).forEach(each -> script.awaitStored(each, key, true));
        applied(script.put(replaces, key, "second", ConsistencyLevel.QUORUM));
        for (SimMachine each : List.of(leads, others.get(3))) {
            script.cluster.network.heal(knowsLittle.name, each.name);
        }
        script.await(
                "it is linked again",
                () -> script.put(knowsLittle, key, "third", ConsistencyLevel.QUORUM) instanceof Outcome.Applied);
        script.cut(writes, script.othersThan(writes));
        script.cut(replaces, script.othersThan(replaces));
        applied(script.put(leads, key, "fourth", ConsistencyLevel.STRONG));
        script.heal();
        script.await("the first write ends", () -> first.get() != null);

        applied(first.get());
        assertThat(script.get(leads, key, ConsistencyLevel.STRONG)).containsExactly("fourth");
    }

    @Test
    void aFenceOutlastsARestartOfItsReplica() {
        assertThat(valueAfterAPutThatFollowsAFence(NodeComponents.PRODUCTION)).containsExactly("put");
        assertThat(valueAfterAPutThatFollowsAFence(GroupFault.FORGET_FENCES.components()))
                .as("with the planted fault, the acknowledged put is lost")
                .containsExactly("conditional");
    }

    /** Only the leader has the promotion's entry while the fenced replica restarts. The condition holds only before the put. */
    private static List<String> valueAfterAPutThatFollowsAFence(NodeComponents components) {
        MoveScript script = new MoveScript(components);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leader = script.leader(0);
        SimMachine fenced = script.othersThan(leader).getFirst();
        SimMachine third = script.othersThan(leader).getLast();
        long old = applied(script.put(leader, key, "old", ConsistencyLevel.ALL));
        script.cut(leader, List.of(third));
        script.cluster.network.slow(fenced.name, leader.name, 60 * MILLIS);
        AtomicReference<Outcome> conditional = new AtomicReference<>();
        leader.submit(MoveScript.conditionalPut(leader, key, "conditional", old), conditional::set);
        script.cluster.world.runForMillis(40);
        script.cluster.network.partitionOneWay(leader.name, fenced.name);
        script.cluster.world.runForMillis(60);
        assertThat(new ReplicaProbe(script, fenced, 0).record(key).ownership()).isEqualTo(KeyOwnership.FENCED);

        fenced.kill();
        fenced.boot();
        script.cluster.world.runForMillis(300);
        AtomicReference<Outcome> put = script.putAsync(third, key, "put", ConsistencyLevel.QUORUM);
        script.cluster.world.runForMillis(150);
        script.cluster.network.slow(fenced.name, leader.name, 0);
        script.heal();
        script.await("both writes end", () -> put.get() != null && conditional.get() != null);
        applied(put.get());
        applied(conditional.get());
        return script.get(leader, key, ConsistencyLevel.STRONG);
    }

    /** The write has a definite outcome, because no later write can have replaced it. */
    @Test
    void aResentWriteIsAppliedByTheLeaderIfTheKeyHasNoLaterVersion() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leader = script.leader(0);
        SimMachine coordinator = script.othersThan(leader).getFirst();
        assertThat(script.put(coordinator, key, "old", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);

        AtomicReference<Outcome> outcome = putAndIsolate(script, coordinator, key);
        assertThat(script.putIfVersion(leader, key, "refused", 1)).isInstanceOf(Outcome.NotApplied.class);
        assertThat(script.get(leader, key, ConsistencyLevel.STRONG)).containsExactly("old");
        script.heal();

        script.await("the write ends", () -> outcome.get() != null);
        assertThat(outcome.get()).isInstanceOf(Outcome.Applied.class);
        assertThat(script.get(leader, key, ConsistencyLevel.STRONG)).containsExactly("new");
    }

    /** The leader's own later write covers the dot, as when a Redis SET races with the key's first INCR. */
    @Test
    void aWriteThatThePromotionAdoptedIsAcknowledgedAfterTheLeaderReplacedIt() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        MoveScript script = strong.script;
        SimMachine leader = strong.leader();
        SimMachine slow = strong.followers().getLast();
        strong.followers().forEach(each -> new ReplicaProbe(script, each, StrongScript.PARTITION).fence(strong.key));
        script.cluster.network.partitionOneWay(leader.name, slow.name);

        AtomicReference<Outcome> outcome = script.putAsync(leader, strong.key, "raced", ConsistencyLevel.EVENTUAL);
        strong.runForMillis(5);
        assertThat(strong.get(strong.key)).containsExactly("raced");
        strong.put(strong.key, "later");
        assertThat(outcome.get()).isNull();
        script.heal();

        script.await("the write ends", () -> outcome.get() != null);
        applied(outcome.get());
        assertThat(strong.get(strong.key)).containsExactly("later");
    }

    @Test
    void aMissedWriteIsRetriedAfterLaterRaftWrites() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        AtomicReference<Outcome> outcome =
                putAndIsolate(strong.script, strong.followers().getFirst(), strong.key);
        strong.put(strong.key, "later");
        strong.script.heal();

        strong.script.await("the write ends", () -> outcome.get() != null);
        applied(outcome.get());
        assertThat(strong.get(strong.key)).containsExactly("new");
    }

    @Test
    void aMissedWriteIsNotRetriedIfThePromotionAdoptedALaterOne() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        AtomicReference<Outcome> outcome =
                putAndIsolate(strong.script, strong.followers().getFirst(), strong.key);
        applied(strong.script.put(strong.leader(), strong.key, "adopted", ConsistencyLevel.QUORUM));
        strong.put(strong.key, "later");
        strong.script.heal();

        strong.script.await("the write ends", () -> outcome.get() != null);
        applied(outcome.get());
        assertThat(strong.get(strong.key)).containsExactly("later");
    }

    /** The leader finds the same as if the write had been read, deleted and collected. */
    @Test
    void aWriteBelowTheWatermarkIsNotRetried() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        SimMachine coordinator = strong.followers().getFirst();
        AtomicReference<Outcome> outcome = putAndIsolate(strong.script, coordinator, strong.key);
        long written = new ReplicaProbe(strong.script, coordinator, StrongScript.PARTITION)
                .record(strong.key)
                .greatestHlc();
        new ReplicaProbe(strong.script, strong.leader(), StrongScript.PARTITION).raiseWatermark(written);
        strong.put(strong.key, "later");
        strong.script.heal();

        strong.script.await("the write ends", () -> outcome.get() != null);
        assertThat(strong.get(strong.key)).as(VALUE).containsExactly("later");
        assertThat(outcome.get()).isInstanceOf(Outcome.Unknown.class);
    }

    /** A replica refuses like this for a long time after a release, until it has collected the tombstone. */
    @ParameterizedTest(name = "{0} ms after the replica stopped")
    @ValueSource(ints = {0, 1_000})
    void aRefusedWriteDoesNotWaitForAReplicaThatIsDown(int downMillis) {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.followers().getLast().takeOffline();
        strong.runForMillis(downMillis);
        new ReplicaProbe(strong.script, strong.followers().getFirst(), StrongScript.PARTITION).fence(strong.key);

        applied(strong.script.put(strong.leader(), strong.key, "new", ConsistencyLevel.EVENTUAL));

        assertThat(strong.get(strong.key)).containsExactly("new");
    }

    /** The first attempt's record can still take effect if other replicas lose the promotion. */
    @Test
    void aMissedWriteIsUnknownIfTheLeaderRefusesItsRetry() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leader = script.leader(0);
        SimMachine coordinator = script.othersThan(leader).getFirst();
        applied(script.put(coordinator, key, "old", ConsistencyLevel.ALL));
        AtomicReference<Outcome> outcome = putAndIsolate(script, coordinator, key);
        assertThat(script.putIfVersion(leader, key, "refused", 1)).isInstanceOf(Outcome.NotApplied.class);
        script.cluster.machines.forEach(each -> each.limitFreeSpace(SimCluster.RESERVE_BYTES / 2));
        script.cluster.world.runForMillis(3_000);
        script.heal();

        script.await("the write ends", () -> outcome.get() != null);
        assertThat(outcome.get()).as(OUTCOME).isInstanceOf(Outcome.Unknown.class);
    }

    /** The two conditional writes leave no point at which the put could have taken effect. */
    @Test
    void aMissedWriteIsNotAcknowledgedAfterItsCoordinatorHasWrittenAsLeader() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leader = script.leader(0);
        SimMachine coordinator = script.othersThan(leader).getFirst();
        long old = applied(script.put(coordinator, key, "old", ConsistencyLevel.ALL));

        // The coordinator still receives heartbeats from the third replica, and therefore waits for its response.
        script.othersThan(coordinator).forEach(to -> script.cluster.network.partitionOneWay(coordinator.name, to.name));
        AtomicReference<Outcome> outcome = script.putAsync(coordinator, key, "new", ConsistencyLevel.EVENTUAL);
        script.cluster.world.runForMillis(5);
        long first = applied(script.putIfVersion(leader, key, "first", old));
        script.cluster.network.heal(coordinator.name, leader.name);
        script.await(
                "the coordinator has caught up",
                () -> script.get(coordinator, key, ConsistencyLevel.LOCAL).equals(List.of("first")));
        script.await("the coordinator leads", () -> {
            StrongScript.core(script.leader(0)).groups().transferLeadership(() -> {});
            script.cluster.world.runForMillis(50);
            return coordinator.leads(0);
        });
        applied(script.putIfVersion(coordinator, key, "second", first));
        assertThat(outcome.get()).isNull();
        script.heal();

        script.await("the write ends", () -> outcome.get() != null);
        assertThat(outcome.get()).as(OUTCOME).isInstanceOf(Outcome.Unknown.class);
        assertThat(script.get(coordinator, key, ConsistencyLevel.STRONG)).containsExactly("second");
    }

    /** The write is never resent. A read returns it before its coordinator has received any response. */
    @Test
    void aDelayedWriteThatWasReadAndReplacedDoesNotComeBack() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leader = script.leader(0);
        SimMachine coordinator = script.othersThan(leader).getFirst();
        SimMachine third = script.othersThan(leader).getLast();
        var network = script.cluster.network;

        network.partitionOneWay(coordinator.name, leader.name);
        network.roundTrip(coordinator.name, third.name, 20 * MILLIS);
        AtomicReference<Outcome> outcome = script.putAsync(coordinator, key, "first", ConsistencyLevel.ALL);
        script.awaitStored(third, key, true);
        network.partitionOneWay(third.name, coordinator.name);
        assertThat(script.get(third, key, ConsistencyLevel.QUORUM)).containsExactly("first");
        new ReplicaProbe(script, leader, 0).merge(key, concurrentWrite(script, third, key));
        applied(script.put(leader, key, "last", ConsistencyLevel.STRONG));
        network.heal(coordinator.name, leader.name);

        script.await("the write ends", () -> outcome.get() != null);
        assertThat(script.get(leader, key, ConsistencyLevel.STRONG)).as(VALUE).containsExactly("last");
    }

    /** A write with a later timestamp than the machine's record, by a coordinator that had not seen that record. */
    private static KeyRecord concurrentWrite(MoveScript script, SimMachine machine, Key key) {
        Dot dot = new Dot(new ReplicaProbe(script, machine, 0).record(key).greatestHlc() + 1, new Actor(1, 1));
        return new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.value(dot, new byte[1])), Context.of(dot));
    }

    @Test
    void aMissedWriteDoesNotCountAsTheReplacementOfADamagedValue() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leader = script.leader(0);
        SimMachine coordinator = script.othersThan(leader).getFirst();
        ReplicaProbe replica = new ReplicaProbe(script, leader, 0);
        applied(script.put(coordinator, key, "old", ConsistencyLevel.ALL));
        putAndIsolate(script, coordinator, key);
        assertThat(script.putIfVersion(leader, key, "refused", 1)).isInstanceOf(Outcome.NotApplied.class);
        script.await("the promotion is stored", () -> replica.record(key).ownership() == KeyOwnership.OWNED);

        boolean restored = replica.tryRestore(key, new ReplicaProbe(script, coordinator, 0).record(key));

        assertThat(script.get(leader, key, ConsistencyLevel.STRONG)).as(VALUE).containsExactly("old");
        assertThat(restored).isFalse();
    }

    /** The version query completes after 50 ms. The write is lost in flight, and is resent when the network heals. */
    private static AtomicReference<Outcome> putAndIsolate(MoveScript script, SimMachine coordinator, Key key) {
        List<SimMachine> others = script.othersThan(coordinator);
        others.forEach(other -> script.cluster.network.slow(coordinator.name, other.name, 50 * MILLIS));
        AtomicReference<Outcome> outcome = script.putAsync(coordinator, key, "new", ConsistencyLevel.QUORUM);
        script.cluster.world.runForMillis(75);
        script.cut(coordinator, others);
        for (SimMachine other : others) {
            script.cluster.network.breakLinks(coordinator.name, other.name);
            script.cluster.network.slow(coordinator.name, other.name, 0);
        }
        assertThat(script.get(coordinator, key, ConsistencyLevel.LOCAL)).containsExactly("new");
        return outcome;
    }

    /** Returns the version. */
    private static long applied(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
        return ((Outcome.Applied) outcome).version();
    }
}
