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
import io.kvcluster.node.consensus.GroupSettings;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deletes that promote their keys, on three full disks. {@link TxnFaultsTest} removes each rule. */
class FullDiskPromotionTest {
    private MoveScript script = StrongScript.of(3, 0, NodeSetup.DEFAULT).script;

    @ParameterizedTest
    @EnumSource(FullDisks.Deletes.class)
    @Tag("tier2")
    @Tag("transaction")
    void everyKindOfDeleteRestoresWrites(FullDisks.Deletes way) {
        FullDisks disks = new FullDisks(script);
        disks.fill();
        disks.empty(way);
    }

    /** The copies of the first keys are garbage in the active segment, which nothing else fills. */
    @Test
    void aRepeatedTransactionSucceedsEvenIfTheReserveIsGone() {
        List<Key> keys = storeAndFillDisks(8, 4_000);

        assertThat(deleteInOneTransaction(keys, 10)).as(OUTCOME).isInstanceOf(Outcome.Committed.class);
    }

    /** Each replica declines the entries of some groups, and would otherwise keep those of others for its peers. */
    @Test
    @Tag("tier2")
    @Tag("transaction")
    void replicasDoNotWaitForEachOthersSpace() {
        // As in production, a group may retain more than a segment.
        script = StrongScript.of(
                        3, 0, NodeSetup.DEFAULT.with(GroupSettings.DEFAULT.withRetention(200, 1 << 20, 1 << 20)))
                .script;
        List<Key> keys = storeAndFillDisks(128, 1_520);

        assertThat(deleteInOneTransaction(keys, 10)).as(OUTCOME).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    void aReplicaThatWasLeftBehindCatchesUpOnItsFullDisk() {
        List<Key> keys = storeAndFillDisks(128, 660);

        assertThat(deleteInOneTransaction(keys, 8)).as(OUTCOME).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void aTransactionThatDoesNotFitLeavesReadsAndPlainDeletesWorking() {
        List<Key> keys = storeAndFillDisks(128, 2_000);

        deleteInOneTransaction(keys, 1);
        script.cluster.world.runForMillis(5_000);

        SimMachine node = LinkScript.first(script);
        for (Key key : keys) {
            assertThat(script.read(node, key, ConsistencyLevel.QUORUM))
                    .as(OUTCOME)
                    .isInstanceOf(Outcome.Read.class);
            assertThat(script.delete(node, key, ConsistencyLevel.QUORUM))
                    .as(OUTCOME)
                    .isInstanceOf(Outcome.Applied.class);
        }
    }

    /** Without a link to the leader, the node forwards the delete to a follower. */
    @ParameterizedTest
    @EnumSource(names = {"QUORUM", "STRONG"})
    void aFullNodeThatIsNoReplicaServesAStrongDelete(ConsistencyLevel writtenAt) {
        script = new MoveScript(4, 3, 2, 2, NodeSetup.DEFAULT);
        script.awaitSettled();
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine outsider = MoveScript.firstNotIn(
                script.cluster.machines, script.machines(script.ring().replicas(0)));
        applied(script.put(outsider, key, "value", writtenAt));
        outsider.setDiskFull(true);
        script.cut(outsider, List.of(script.leader(0)));
        script.cluster.world.runForMillis(2_000);

        assertThat(script.delete(outsider, key, ConsistencyLevel.STRONG))
                .isInstanceOfSatisfying(
                        Outcome.Applied.class,
                        deleted -> assertThat(deleted.servedBy().level()).isEqualTo(ConsistencyLevel.STRONG));
        assertThat(script.get(outsider, key, ConsistencyLevel.STRONG)).isEmpty();
    }

    /** Another program takes the free space, including most of the reserve. */
    private List<Key> storeAndFillDisks(int count, int valueBytes) {
        List<Key> keys =
                IntStream.range(0, count).mapToObj(i -> Key.of("v" + i)).toList();
        keys.forEach(key ->
                applied(script.put(LinkScript.first(script), key, "x".repeat(valueBytes), ConsistencyLevel.ALL)));
        script.cluster.machines.forEach(machine -> machine.setDiskFull(true));
        script.cluster.world.runForMillis(2_000);
        return keys;
    }

    /** Returns the outcome of the last attempt. */
    private Outcome deleteInOneTransaction(List<Key> keys, int maxAttempts) {
        SimMachine node = LinkScript.first(script);
        Transaction deletes = txn(keys.stream().map(Transaction.Delete::new).toArray(Transaction.Operation[]::new));
        Outcome outcome = script.outcome(node, command(node, deletes, 5_000));
        for (int attempt = 1; attempt < maxAttempts && !(outcome instanceof Outcome.Committed); attempt++) {
            outcome = script.outcome(node, command(node, deletes, 5_000));
        }
        return outcome;
    }
}
