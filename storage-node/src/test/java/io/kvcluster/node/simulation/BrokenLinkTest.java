package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static io.kvcluster.node.simulation.TwoPhaseScript.add;
import static io.kvcluster.node.simulation.TwoPhaseScript.command;
import static io.kvcluster.node.simulation.TwoPhaseScript.keyClaimedIn;
import static io.kvcluster.node.simulation.TwoPhaseScript.txn;
import static io.kvcluster.node.simulation.TxnRulesTest.committed;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.rpc.resp.MemoryConnection;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The link between two nodes is down, and both keep serving what the other one leads. */
class BrokenLinkTest extends RespScript {
    private static final int DETECTION_MILLIS = 2_000;

    enum Cut {
        BOTH_DIRECTIONS,
        TO_THE_LEADER,
        FROM_THE_LEADER;

        void apply(MoveScript script, SimMachine node, SimMachine leader) {
            if (this != FROM_THE_LEADER) {
                script.cluster.network.partitionOneWay(node.name, leader.name);
            }
            if (this != TO_THE_LEADER) {
                script.cluster.network.partitionOneWay(leader.name, node.name);
            }
            script.cluster.world.runForMillis(DETECTION_MILLIS);
        }
    }

    /** Runs each kind of request through the node, on a key that has no value yet. */
    private static void assertServes(MoveScript script, SimMachine node, Key key) {
        applied(script.putIfVersion(node, key, "0", 0));
        refused(script.putIfVersion(node, key, "0", 0), Reason.VERSION_MISMATCH);
        for (ConsistencyLevel level :
                List.of(ConsistencyLevel.STRONG, ConsistencyLevel.QUORUM, ConsistencyLevel.EVENTUAL)) {
            applied(script.put(node, key, "1", level));
        }
        Transaction increment = txn(add(key, 1));
        committed(script.outcome(node, command(node, increment, 2_000)));
        for (int partition = 0; partition < SimCluster.PARTITIONS; partition++) {
            Transaction keyed = increment.with(new Transaction.Idempotency(keyClaimedIn(partition), 0, node.name));
            committed(script.outcome(node, command(node, keyed, 2_000)));
        }
        assertThat(script.read(node, key, ConsistencyLevel.QUORUM)).isInstanceOf(Outcome.Read.class);
        assertThat(script.get(node, key, ConsistencyLevel.STRONG)).containsExactly("" + (2 + SimCluster.PARTITIONS));
    }

    @ParameterizedTest
    @EnumSource
    void aFollowerServesTheRequestsOfItsLeader(Cut cut) {
        StrongScript strong = StrongScript.of(3, 0, NodeSetup.DEFAULT);
        SimMachine leader = strong.leader();
        SimMachine node = strong.followers().getFirst();
        cut.apply(strong.script, node, leader);

        assertServes(strong.script, node, strong.key);
        assertThat(strong.leader()).isSameAs(leader);

        strong.script.heal();
        strong.runForMillis(DETECTION_MILLIS);
        long relayed = relayedRequests(node);
        applied(strong.script.put(node, strong.key, "direct", ConsistencyLevel.STRONG));
        assertThat(relayedRequests(node)).isEqualTo(relayed).isPositive();
    }

    private static long relayedRequests(SimMachine node) {
        return StrongScript.core(node).peers().counters().requestsRelayed.sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aFollowerOfASingleLeaderServes(int write) {
        StrongScript strong = StrongScript.singleLeader(3, write, NodeSetup.DEFAULT);
        SimMachine node = strong.followers().getFirst();
        Cut.BOTH_DIRECTIONS.apply(strong.script, node, strong.leader());

        assertServes(strong.script, node, strong.key);
        assertThat(run(strong.script, node, "KEYS " + strong.key)).containsExactly("[" + strong.key + "]");
        refused(
                strong.script.put(strong.followers().getLast(), strong.key, "v", ConsistencyLevel.QUORUM),
                Reason.NOT_LEADER);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aNodeThatIsNoReplicaServes(int replicas) {
        int majority = replicas / 2 + 1;
        MoveScript script = new MoveScript(5, replicas, majority, majority, NodeSetup.DEFAULT);
        script.awaitSettled();
        script.electLeaders();
        SimMachine node = MoveScript.firstNotIn(
                script.cluster.machines, script.machines(script.ring().replicas(0)));
        Cut.BOTH_DIRECTIONS.apply(script, node, script.leader(0));

        applied(script.put(node, script.keyOf(0), "leaderless", ConsistencyLevel.QUORUM));
        applied(script.delete(node, script.keyOf(0), ConsistencyLevel.EVENTUAL));
        assertServes(script, node, script.keyOf(0));
    }

    @Test
    void aNodeThatRestartsWithoutTheLinkServes() {
        StrongScript strong = StrongScript.of(3, 0, NodeSetup.DEFAULT);
        SimMachine node = strong.followers().getFirst();
        Cut.BOTH_DIRECTIONS.apply(strong.script, node, strong.leader());
        node.kill();
        node.boot();
        strong.runForMillis(2 * DETECTION_MILLIS);

        assertServes(strong.script, node, strong.key);
    }

    /** With five nodes, the replica that a request reaches first can be one of the two. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void theThirdReplicaCoordinatesLevelAll(int nodes) {
        MoveScript script = new MoveScript(nodes, 3, 2, 2, NodeSetup.DEFAULT);
        script.awaitSettled();
        Key key = script.keyOf(0);
        List<SimMachine> replicas = script.machines(script.ring().replicas(0));
        Cut.BOTH_DIRECTIONS.apply(script, replicas.get(0), replicas.get(1));

        for (SimMachine node : script.cluster.machines) {
            applied(script.put(node, key, node.name, ConsistencyLevel.ALL));
            assertThat(script.get(node, key, ConsistencyLevel.ALL)).containsExactly(node.name);
        }
        replicas.get(2).takeOffline();
        script.cluster.world.runForMillis(DETECTION_MILLIS);
        for (SimMachine node : script.othersThan(replicas.get(2))) {
            refused(script.put(node, key, "refused", ConsistencyLevel.ALL), Reason.NOT_ENOUGH_REPLICAS);
        }
    }

    @ParameterizedTest
    @EnumSource
    void redisCommandsWorkThroughBothEnds(Cut cut) {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        SimMachine one = script.cluster.machines.get(0);
        SimMachine other = script.cluster.machines.get(1);
        cut.apply(script, one, other);
        String name = run(script, one, "SCRIPT LOAD \"return redis.call('incr', KEYS[1])\"")
                .getFirst();

        assertThat(run(script, one, each(20, i -> "INCR k" + i))).containsOnly("1");
        assertThat(run(script, other, each(20, i -> "EVALSHA " + name + " 1 k" + i)))
                .containsOnly("2");
        for (SimMachine node : List.of(one, other)) {
            String pairs = String.join(" ", each(20, i -> "k" + i + " " + node.name));
            assertThat(run(script, node, "MSET " + pairs)).containsExactly("OK");
            assertThat(run(script, node, each(20, i -> "GET k" + i))).containsOnly(node.name);
        }
        run(script, other, "SCRIPT FLUSH");
        assertThat(run(script, one, "SCRIPT EXISTS " + name)).containsExactly("[0]");
    }

    /** The leader commits both writes, and its responses get no further than the relay. */
    @Test
    void aLostResponseAppliesNoWriteTwice() {
        StrongScript strong = StrongScript.of(3, 0, NodeSetup.DEFAULT);
        MoveScript script = strong.script;
        SimMachine leader = strong.leader();
        SimMachine node = strong.followers().getFirst();
        SimMachine relay = strong.followers().getLast();
        Cut.BOTH_DIRECTIONS.apply(script, node, leader);
        MessageGate gate = new MessageGate(script);
        gate.hold(sent -> sent.from().equals(leader.name) && sent.message().hasForwardAnswer());
        AtomicReference<Outcome> withoutKey = new AtomicReference<>();
        node.submit(command(node, txn(add(strong.key, 10)), 5_000), withoutKey::set);
        strong.runForMillis(100);
        MemoryConnection withKey = connect(node).send("INCR " + strong.key);
        strong.runForMillis(100);
        assertThat(strong.get(strong.key)).containsExactly("11");

        gate.hold(_ -> false);
        script.cluster.network.breakLinks(relay.name, leader.name);
        script.await(
                "both end", () -> withoutKey.get() != null && !withKey.replies().isEmpty());

        assertThat(withoutKey.get()).isInstanceOf(Outcome.Unknown.class);
        assertThat(withKey.replies()).containsExactly("11");
        assertThat(strong.get(strong.key)).containsExactly("11");
    }

    /** A later read at that level would miss it. */
    @Test
    void aWriteAtLevelLocalTakesNoRelay() {
        StrongScript strong = StrongScript.of(3, 0, NodeSetup.DEFAULT);
        SimMachine node = strong.followers().getFirst();
        strong.put(strong.key, "owned");
        strong.runForMillis(2_000);
        Cut.BOTH_DIRECTIONS.apply(strong.script, node, strong.leader());

        refused(strong.script.put(node, strong.key, "local", ConsistencyLevel.LOCAL), Reason.NO_LEADER);
    }
}
