package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.TwoPhaseScript.FINISH;
import static io.kvcluster.node.simulation.TwoPhaseScript.TOTAL;
import static io.kvcluster.node.simulation.TwoPhaseScript.add;
import static io.kvcluster.node.simulation.TwoPhaseScript.command;
import static io.kvcluster.node.simulation.TwoPhaseScript.keyed;
import static io.kvcluster.node.simulation.TwoPhaseScript.txn;
import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static io.kvcluster.node.simulation.TxnRulesTest.STORED;
import static io.kvcluster.node.simulation.TxnRulesTest.committed;
import static io.kvcluster.node.simulation.TxnRulesTest.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Transactions with three members, of which some are cut off or lost. {@link TxnFaultsTest} removes each rule. */
class TxnAvailabilityTest {
    private final TwoPhaseScript two = new TwoPhaseScript(new MoveScript(3, 3, 2, 2, NodeSetup.DEFAULT));
    private final MoveScript script = two.script;

    @Test
    void stepsPassABrokenLinkBetweenTwoLeaders() {
        SimMachine home = two.home.leader();
        SimMachine participant = two.participant.leader();
        SimMachine third = MoveScript.firstNotIn(script.cluster.machines, List.of(home, participant));
        two.commitWithoutFinish(two.transfer());
        script.cut(home, List.of(participant));
        two.gate.hold(_ -> false);
        two.runForMillis(5_000);

        assertThat(script.read(third, two.participant.key(), ConsistencyLevel.STRONG))
                .as(OUTCOME)
                .isInstanceOf(Outcome.Read.class);
        assertThat(counter(script.outcome(home, command(home, two.transfer(), 2_000))))
                .isEqualTo(8);
        assertThat(counter(script.outcome(participant, command(participant, two.transfer(), 2_000))))
                .isEqualTo(7);

        script.cut(participant, List.of(third));
        two.runForMillis(2_000);
        assertThat(script.outcome(participant, command(participant, two.transfer(), 500)))
                .isInstanceOfSatisfying(
                        Outcome.NotApplied.class,
                        error -> assertThat(error.message()).contains("no connection to " + home.name));
    }

    @Test
    void aFinishOutlastsTheLockThatAForcedRecoveryLost() {
        SimMachine survivor = two.home.leader();
        List<SimMachine> lost = script.othersThan(survivor);
        Key created = two.participant.otherKeys(1).getFirst();
        Transaction transfer = keyed(txn(add(two.home.key(), -2), add(two.participant.key(), 1), add(created, 1)));
        two.gate.hold(FINISH.or(two.participant.entries().and(sent -> sent.to().equals(survivor.name))));
        two.submit(transfer, 1_000);
        two.gate.awaitHeld(FINISH);
        for (SimMachine machine : lost) {
            machine.takeOffline();
            machine.lostData = true;
        }
        two.runForMillis(10);
        two.gate.hold(_ -> false);
        script.operator.forceRecovery(Set.copyOf(lost));
        two.runForMillis(5_000);

        assertThat(two.home.balance()).isEqualTo(8);
        assertThat(two.participant.balance()).as(TOTAL).isEqualTo(11);
        assertThat(script.get(survivor, created, ConsistencyLevel.STRONG))
                .as(TOTAL)
                .containsExactly("1");
    }

    @Test
    void aReadDoesNotPromoteAKeyThatDoesNotChange() {
        SimMachine node = LinkScript.first(script);
        Key cold = Key.of("cold");
        Key hot = Key.of("hot");
        applied(script.put(node, cold, "1", ConsistencyLevel.ALL));

        committed(readWhileWriting(List.of(hot), cold));
        assertThat(LinkScript.records(script, hot))
                .as(STORED)
                .noneMatch(record -> record.ownership().requiresLeader());
        committed(readWhileWriting(List.of(hot, Key.of("also hot")), cold));
        script.othersThan(node).forEach(SimMachine::takeOffline);
        two.runForMillis(2_000);

        assertThat(script.put(node, cold, "2", ConsistencyLevel.ONE)).as(STORED).isInstanceOf(Outcome.Applied.class);
    }

    private Outcome readWhileWriting(List<Key> busy, Key other) {
        SimMachine node = LinkScript.first(script);
        AtomicReference<Outcome> read = new AtomicReference<>();
        List<Transaction.Operation> gets = new ArrayList<>(List.of(new Transaction.Get(other)));
        for (Key key : busy) {
            keepWriting(node, key, read);
            gets.add(new Transaction.Get(key));
        }
        two.runForMillis(20);
        node.submit(command(node, new Transaction(List.of(), gets), 5_000), read::set);
        two.await(read);
        two.runForMillis(2_000);
        return read.get();
    }

    private void keepWriting(SimMachine node, Key key, AtomicReference<Outcome> until) {
        if (until.get() == null) {
            script.putAsync(node, key, "1", ConsistencyLevel.ONE);
            script.cluster.world.at(200_000, () -> keepWriting(node, key, until));
        }
    }
}
