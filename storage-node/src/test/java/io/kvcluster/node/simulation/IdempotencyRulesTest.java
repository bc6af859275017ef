package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static io.kvcluster.node.simulation.TwoPhaseScript.add;
import static io.kvcluster.node.simulation.TwoPhaseScript.command;
import static io.kvcluster.node.simulation.TwoPhaseScript.keyed;
import static io.kvcluster.node.simulation.TwoPhaseScript.txn;
import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static io.kvcluster.node.simulation.TxnRulesTest.STORED;
import static io.kvcluster.node.simulation.TxnRulesTest.committed;
import static io.kvcluster.node.simulation.TxnRulesTest.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts for the contract of idempotency keys, with three members. {@link TxnFaultsTest} removes each rule. */
class IdempotencyRulesTest {
    private static final int PERIOD_MILLIS = 4_000;
    private static final NodeSetup SHORT_PERIOD =
            NodeSetup.DEFAULT.with(NodeSetup.DEFAULT.groups().withReceiptMillis(PERIOD_MILLIS));

    private static TwoPhaseScript three(NodeSetup setup) {
        return new TwoPhaseScript(new MoveScript(3, 3, 2, 2, setup));
    }

    private static Transaction as(Transaction txn, String key, String caller) {
        return txn.with(new Transaction.Idempotency(key, 0, caller));
    }

    private static Transaction reversed(Transaction txn) {
        return new Transaction(txn.conditions().reversed(), txn.operations().reversed(), txn.idempotency());
    }

    private static Transaction firstSentNow(MoveScript script, Transaction txn) {
        return txn.with(
                txn.idempotency().firstSentAt(core(LinkScript.first(script)).nowMillis()));
    }

    private static Outcome run(MoveScript script, Transaction txn) {
        SimMachine node = LinkScript.first(script);
        return script.outcome(node, command(node, txn, 5_000));
    }

    private static void assertReplayed(Outcome outcome) {
        assertThat(outcome instanceof Outcome.Committed committed && committed.replayed())
                .as(OUTCOME)
                .withFailMessage("[%s] is no replay: %s", OUTCOME, outcome)
                .isTrue();
    }

    private static void assertUnknown(Outcome outcome, Reason reason) {
        assertThat(outcome).as(OUTCOME).isInstanceOf(Outcome.Unknown.class);
        assertThat(((Outcome.Unknown) outcome).reason()).isEqualTo(reason);
    }

    private static void stepClocks(MoveScript script, long millis) {
        script.cluster.machines.forEach(machine -> machine.clock.offsetMillis(machine.clock.offsetMillis() + millis));
    }

    // --- the scope of a key

    @Test
    void aRepetitionInAnotherOrderGetsTheResultsInThatOrder() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Transaction transfer = keyed(two.transfer());
        assertThat(counter(two.run(transfer))).isEqualTo(9);

        Outcome repeated = two.run(reversed(transfer));

        assertReplayed(repeated);
        assertThat(counter(repeated)).isEqualTo(11);
        assertThat(two.recover()).isOne();
    }

    @Test
    void aReplayedErrorHasThePositionInTheRepetition() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Transaction failing = keyed(new Transaction(
                List.of(
                        new Transaction.IfExists(two.home.key(), true),
                        new Transaction.IfExists(two.participant.key(), false)),
                two.transfer().operations()));
        assertThat(((Outcome.NotApplied) two.run(failing)).receipt()).isEqualTo(Outcome.ReceiptState.UNREAD);

        Outcome.NotApplied repeated = (Outcome.NotApplied) two.run(reversed(failing));

        assertThat(repeated.item()).isEqualTo(new Outcome.FailedItem(0, two.participant.key(), 0));
        assertThat(repeated.message()).startsWith("conditions[0]");
        assertThat(repeated.receipt()).isEqualTo(Outcome.ReceiptState.REPLAYED);
    }

    @Test
    void aDifferentRequestIsRefusedInEveryPartition() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Key key = two.home.key();
        committed(two.run(as(txn(add(key, 1), TwoPhaseScript.put(key, "5")), "pay", "")));

        refused(two.run(as(txn(TwoPhaseScript.put(key, "5"), add(key, 1)), "pay", "")), Reason.IDEMPOTENCY_KEY_REUSED);
        for (int partition = 0; partition < SimCluster.PARTITIONS; partition++) {
            refused(two.run(as(txn(add(two.script.keyOf(partition), 1)), "pay", "")), Reason.IDEMPOTENCY_KEY_REUSED);
        }
    }

    @Test
    void quotesAreNotPartOfAKey() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        committed(two.run(as(two.transfer(), "p-41", "")));
        committed(two.run(as(two.transfer(), "\"p\\\"42\"", "")));

        assertReplayed(two.run(as(two.transfer(), "\"p-41\"", "")));
        assertReplayed(two.run(as(two.transfer(), "p\"42", "")));
    }

    @Test
    void aRepetitionMayGainOrLoseItsIdentityButNotChangeIt() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Transaction ofLibrary =
                two.transfer().with(new Transaction.Idempotency("0b5f6c1e-7a52-4c0e-9d3b-52e1c7a9f004", 1, "ada"));
        committed(two.run(as(two.transfer(), "before", "")));
        committed(two.run(as(two.transfer(), "after", "ada")));
        committed(two.run(ofLibrary));

        assertReplayed(two.run(as(two.transfer(), "before", "ada")));
        assertReplayed(two.run(as(two.transfer(), "after", "")));
        assertReplayed(two.run(ofLibrary.ofCaller("")));
        assertThat(committed(two.run(as(two.transfer(), "after", "bob"))).replayed())
                .isFalse();
        assertReplayed(two.run(as(two.transfer(), "after", "ada")));
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    void aReceiptWithoutAClaimIsHonoured() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Transaction transfer = as(two.transfer(), "\"quoted\"", "ada");
        PlantedFault.SKIP_CLAIM.apply(() -> committed(two.run(transfer)));

        assertReplayed(two.run(transfer));
        assertReplayed(two.run(reversed(transfer)));
    }

    // --- errors

    @Test
    void theRepetitionOfAnUnfinishedTransactionIsUnknown() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Transaction transfer = keyed(two.transfer());
        two.commitWithoutFinish(transfer);

        assertUnknown(two.await(two.submit(transfer, 1_000)), Reason.TIMEOUT);
        assertThat(two.recover()).isOne();
    }

    @Test
    void aNodeThatCannotReadTheReceiptReportsAnUnknownOutcome() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Transaction transfer = keyed(two.transfer());
        committed(two.run(transfer));
        SimMachine node = LinkScript.first(two.script);
        two.script.othersThan(node).forEach(SimMachine::takeOffline);
        two.runForMillis(3_000);

        assertUnknown(run(two.script, transfer), Reason.NO_LEADER);
        core(node).stopServing();
        assertUnknown(run(two.script, transfer), Reason.SHUTTING_DOWN);
    }

    @Test
    void aFullDiskReplaysOldRequestsAndRefusesNewOnesForCertain() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        committed(two.run(as(two.transfer(), "old", "")));
        two.script.cluster.machines.forEach(machine -> machine.setDiskFull(true));
        two.runForMillis(2_000);

        assertReplayed(two.run(as(two.transfer(), "old", "")));
        refused(two.run(as(two.transfer(), "new", "")), Reason.DISK_FULL);
        committed(two.run(as(txn(new Transaction.Delete(two.home.key())), "delete", "")));
    }

    @Test
    void aFollowerOfASingleLeaderReplaysOrRedirects() {
        StrongScript strong = StrongScript.singleLeader(3, 2, NodeSetup.DEFAULT);
        SimMachine follower = strong.followers().getFirst();
        Transaction increment = keyed(txn(add(strong.key, 1)));
        Function<SimMachine, Outcome> send = node -> strong.script.outcome(
                node,
                new Command.Txn(
                        increment, RequestContexts.of(ConsistencyLevel.STRONG, node.clock.nanos() + 2_000_000_000L)));

        refused(send.apply(follower), Reason.NOT_LEADER);
        committed(send.apply(strong.leader()));
        assertReplayed(send.apply(follower));
    }

    // --- the period

    @Test
    void aStepOfTheClocksDoesNotEndThePeriod() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Transaction transfer = keyed(two.transfer());
        committed(two.run(transfer));

        stepClocks(two.script, 3_600_000);
        for (int round = 0; round < 4; round++) {
            two.runForMillis(1_500);
            new Replicas(two.script.cluster).repairNow();
        }

        assertReplayed(two.run(reversed(transfer)));
    }

    @Test
    void theWaitForAParticipantDoesNotCount() {
        TwoPhaseScript two = three(SHORT_PERIOD);
        Transaction transfer = keyed(two.transfer());
        two.commitWithoutFinish(transfer);
        two.runForMillis(4 * PERIOD_MILLIS);
        two.gate.hold(_ -> false);
        two.gate.release();
        two.runForMillis(PERIOD_MILLIS * 3 / 4);

        assertReplayed(two.run(transfer));
    }

    @Test
    void aReceiptIsDeletedAfterItsPeriodAndThenCollected() {
        TwoPhaseScript two = three(SHORT_PERIOD);
        Replicas replicas = new Replicas(two.script.cluster);
        Transaction transfer = keyed(two.transfer());
        committed(two.run(transfer));
        two.runForMillis(PERIOD_MILLIS - 100);
        assertThat(core(two.home.leader()).transactions().receiptBytes()).isPositive();
        assertReplayed(two.run(transfer));

        two.runForMillis(2 * PERIOD_MILLIS);
        stepClocks(two.script, 600_000); // Repair does not cover the last minute.
        for (int round = 0; round < 8; round++) {
            two.runForMillis(2_000);
            replicas.repairNow();
        }

        assertThat(replicas.internalRecords())
                .as(STORED)
                .noneMatch(record -> InternalKeys.ALL_RECEIPTS.contains(record.getKey()));
        assertThat(core(two.home.leader()).transactions().receiptBytes()).isZero();
        assertThat(counter(two.run(transfer))).isEqualTo(8);
    }

    @Test
    void aLateRepetitionWithTheTimeOfItsFirstAttemptIsRefused() {
        TwoPhaseScript two = three(SHORT_PERIOD);
        Transaction transfer = firstSentNow(two.script, keyed(two.transfer()));
        committed(two.run(transfer));
        two.runForMillis(3 * PERIOD_MILLIS);
        LinkScript.restart(two.script);

        assertUnknown(two.run(transfer), Reason.IDEMPOTENCY_KEY_EXPIRED);
        assertUnknown(two.run(reversed(transfer)), Reason.IDEMPOTENCY_KEY_EXPIRED);
        assertThat(counter(two.run(firstSentNow(two.script, as(two.transfer(), "new", "")))))
                .isEqualTo(8);
    }

    @Test
    void largeReceiptsStopAtTheirQuota() {
        TwoPhaseScript two = three(NodeSetup.DEFAULT);
        Key document = two.home.otherKeys(1).getFirst();
        applied(two.script.put(two.home.leader(), document, "x".repeat(8_000), ConsistencyLevel.STRONG));
        Transaction view = txn(add(two.home.key(), 1), new Transaction.Get(document));
        Outcome last = null;
        for (int i = 0; i < 80; i++) {
            last = two.run(as(view, "view-" + i, ""));
            two.runForMillis(100);
        }

        assertThat(last).as(OUTCOME).isInstanceOf(Outcome.NotApplied.class);
        assertThat(((Outcome.NotApplied) last).message()).contains("receipts");
        assertReplayed(two.run(as(view, "view-0", "")));
        committed(two.run(keyed(two.transfer())));
        applied(two.script.put(two.home.leader(), document, "y".repeat(8_000), ConsistencyLevel.STRONG));
    }

    // --- links

    @Test
    void aReceiptOutlastsASwitchover() {
        LinkScript link = LinkScript.linked(3, 3, List.of());
        TwoPhaseScript two = new TwoPhaseScript(link.east);
        List<Transaction> transfers = IntStream.range(0, 20)
                .mapToObj(i -> as(two.transfer(), "pay-" + i, ""))
                .toList();
        transfers.forEach(transfer -> committed(two.run(transfer)));
        link.eastLink.setReadOnly(true);
        link.east.await("the primary is drained", () -> link.eastLink.reports().isDrained());

        assertReplayed(run(link.east, transfers.getFirst()));
        refused(run(link.east, as(two.transfer(), "new", "")), Reason.READ_ONLY);
        link.westLink.remove();
        link.west.awaitSettled();
        transfers.forEach(transfer -> assertReplayed(run(link.west, reversed(transfer))));
        assertThat(counter(run(link.west, as(two.transfer(), "new", "")))).isEqualTo(-11);
    }

    @Test
    void aFailoverRefusesRequestsThatWereFirstSentBeforeIt() {
        LinkScript link = LinkScript.linked(3, 3, List.of());
        TwoPhaseScript two = new TwoPhaseScript(link.east);
        Transaction transfer = firstSentNow(link.east, keyed(two.transfer()));
        committed(two.run(transfer));
        link.deliver();
        link.east.cluster.machines.forEach(SimMachine::kill);
        link.westLink.remove();
        link.west.awaitSettled();

        assertUnknown(run(link.west, transfer), Reason.IDEMPOTENCY_KEY_EXPIRED);
        assertThat(LinkScript.get(link.west, two.home.key())).containsExactly("9");
    }

    @Test
    void aLinkThatIsDownDoesNotHideAReceipt() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        TwoPhaseScript two = new TwoPhaseScript(link.east);
        SimMachine node = two.home.leader();
        Function<String, Outcome> send = key -> {
            Command command = command(node, as(two.transfer(), key, ""), 2_000);
            return link.east.outcome(
                    node, command.withRequest(command.request().withReplication(ReplicationMode.SYNC)));
        };
        committed(send.apply("old"));
        link.disconnect();

        assertThat(send.apply("old")).as(OUTCOME).isInstanceOf(Outcome.Unknown.class);
        refused(send.apply("new"), Reason.LINK_DOWN);
    }
}
