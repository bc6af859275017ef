package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.TwoPhaseScript.command;
import static io.kvcluster.node.simulation.TwoPhaseScript.txn;
import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Transaction;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deletes that promote their keys, on three full disks. {@link TxnFaultsTest} removes each rule. */
class FullDiskPromotionTest {
    private final MoveScript script = StrongScript.of(3, 0, NodeSetup.DEFAULT).script;

    @ParameterizedTest
    @EnumSource(FullDisks.Deletes.class)
    @Tag("tier2")
    @Tag("transaction")
    void everyKindOfDeleteRestoresWrites(FullDisks.Deletes way) {
        FullDisks disks = new FullDisks(script);
        disks.fill();
        disks.empty(way);
    }

    @Test
    void aTransactionThatDoesNotFitLeavesReadsAndPlainDeletesWorking() {
        SimMachine node = LinkScript.first(script);
        List<Key> keys = IntStream.range(0, 128).mapToObj(i -> Key.of("v" + i)).toList();
        keys.forEach(key -> applied(script.put(node, key, "x".repeat(2_000), ConsistencyLevel.ALL)));
        script.cluster.machines.forEach(machine -> machine.setDiskFull(true));
        script.cluster.world.runForMillis(2_000);

        Transaction deletes = txn(keys.stream().map(Transaction.Delete::new).toArray(Transaction.Operation[]::new));
        script.outcome(node, command(node, deletes, 5_000));
        script.cluster.world.runForMillis(5_000);

        for (Key key : keys) {
            assertThat(script.read(node, key, ConsistencyLevel.QUORUM))
                    .as(OUTCOME)
                    .isInstanceOf(Outcome.Read.class);
            assertThat(script.delete(node, key, ConsistencyLevel.QUORUM))
                    .as(OUTCOME)
                    .isInstanceOf(Outcome.Applied.class);
        }
    }
}
