package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.ring.LogName;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Partitions that share a Raft log (ADR 67), on nodes with two loops. */
class SharedLogTest extends RespScript {
    private final MoveScript script = ScopedValue.where(MoveScript.LOOPS, 2)
            .where(SimRun.SIZE_FACTOR, 16)
            .call(() -> start(3, NodeSetup.DEFAULT));
    private final MessageGate gate = new MessageGate(script);

    /** The preferred leader of the shared log. */
    private final SimMachine first = script.machines(script.ring().replicas(0)).getFirst();

    private final SimMachine second = script.othersThan(first).getFirst();

    /** Its partition runs on another loop than the log. */
    private final Key key = script.keyOf(1);

    private void share() {
        script.cluster.sharesLogs = true;
        script.await("the partitions share a log", () -> script.ring().logs().size() == 1);
    }

    private void put(SimMachine machine, String value) {
        StrongScript.applied(script.put(machine, key, value, ConsistencyLevel.STRONG));
    }

    private void assertValue(SimMachine machine, String value) {
        assertThat(script.get(machine, key, ConsistencyLevel.STRONG))
                .as("value")
                .containsExactly(value);
    }

    private void holdRepair() {
        gate.hold(sent -> sent.message().hasExchangeRequest());
    }

    private static String mset(int keys, String value) {
        return "MSET " + String.join(" ", each(keys, i -> "k" + i + " " + value));
    }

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
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            List<Key> keys = i % 2 == 0 ? List.of(other, key) : List.of(key);
            Transaction txn = new Transaction(
                    List.of(),
                    keys.stream()
                            .<Transaction.Operation>map(
                                    each -> new Transaction.Increment(each, 1, 0, Long.MAX_VALUE, 0))
                            .toList());
            first.submit(
                    new Command.Txn(
                            txn, RequestContexts.of(ConsistencyLevel.STRONG, first.clock.nanos() + 5_000_000_000L)),
                    outcomes::add);
        }
        script.await("all have ended", () -> outcomes.size() == 40);

        assertThat(outcomes).hasOnlyElementsOfType(Outcome.Committed.class);
        assertValue(first, "40");
    }

    @Test
    void aHandoverKeepsAWriteThatIsOnlyInThePreviousLog() {
        put(first, "old");
        script.cluster.world.runForMillis(2_000);
        put(first, "new");

        share();

        assertValue(first, "new");
    }

    @Test
    void aReplicaThatMissedAHandoverDoesNotLeadBeforeItHasTheRecords() {
        put(first, "old");
        script.cluster.world.runForMillis(2_000);
        gate.hold(sent -> sent.to().equals(first.name)
                        && (sent.message().hasGroupMessage()
                                || sent.message().hasGroupHeartbeats()
                                || sent.message().hasExchangeRequest())
                || (sent.from().equals(first.name) && sent.message().hasExchangeRequest()));
        script.cluster.world.runForMillis(2_000);
        put(second, "new");
        share();
        holdRepair();
        script.cluster.world.runForMillis(15_000);

        assertValue(second, "new");
        gate.release();
        script.await("it leads", () -> first.leads(1));
        assertValue(first, "new");
    }

    /** The preferred leader misses more entries than the others retain, and can copy no records. */
    private void openGap() {
        share();
        put(first, "old");
        script.cluster.world.runForMillis(2_000);
        first.takeOffline();
        script.cluster.world.runForMillis(2_000);
        put(second, "new");
        run(script, second, mset(50, "v".repeat(1_000)));
        script.cluster.world.runForMillis(3_000);
        holdRepair();
        first.bringOnline();
        script.await(
                "it has skipped the entries",
                () -> first.core() != null && first.core().groups().report().stateTransfers() > 0);
        script.cluster.world.runForMillis(1_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaWithAGapCommitsButServesNothing(boolean restarts) {
        openGap();
        if (restarts) {
            first.kill();
            first.boot();
            script.cluster.world.runForMillis(5_000);
        }
        assertValue(second, "new");
        script.leader(1).takeOffline();

        assertValue(first, "new");
        put(first, "newer");
        assertThat(first.leads(1)).isFalse();
        gate.release();
        script.await("it leads", () -> first.leads(1));
        assertValue(first, "newer");
    }

    @Test
    void aMoveDissolvesTheLogAndTheNewSetsShareAgain() {
        share();
        run(script, second, mset(40, "v"));

        script.operator.setDesired(5, 3, 2, 2);
        script.await("five members share logs", () -> script.ring().members().size() == 5 && script.operator.settled());

        assertThat(script.ring().logs()).hasSize(2).allMatch(LogName::shared);
        assertThat(run(script, second, "MGET k0 k17 k39", mset(40, "w"), "GET k39"))
                .containsExactly("[v, v, v]", "OK", "w");
    }
}
