package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static io.kvcluster.node.simulation.TwoPhaseScript.FINISH;
import static io.kvcluster.node.simulation.TwoPhaseScript.LOCK;
import static io.kvcluster.node.simulation.TwoPhaseScript.LOCKED;
import static io.kvcluster.node.simulation.TwoPhaseScript.RESERVED;
import static io.kvcluster.node.simulation.TwoPhaseScript.STEP;
import static io.kvcluster.node.simulation.TwoPhaseScript.add;
import static io.kvcluster.node.simulation.TwoPhaseScript.put;
import static io.kvcluster.node.simulation.TwoPhaseScript.txn;
import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static io.kvcluster.node.simulation.TxnRulesTest.STORED;
import static io.kvcluster.node.simulation.TxnRulesTest.committed;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.simulation.MessageGate.Sent;
import io.kvcluster.node.simulation.TwoPhaseScript.Side;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.txn.TxnFinish;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts for the rules of transactions in several partitions. {@link TxnFaultsTest} removes each rule. */
class TwoPhaseRulesTest {
    static final String VERSION = "the version";

    // --- locks

    @Test
    void aReadWaitsForTheFinish() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.commitWithoutFinish(two.transfer());

        assertThat(two.home.balance()).isEqualTo(9);
        two.assertParticipantKeyIsUnreadable();
        assertThat(two.recover()).isOne();
    }

    @Test
    void aWriteWaitsForTheFinish() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.commitWithoutFinish(two.transfer());

        var put = two.script.putAsync(two.participant.leader(), two.participant.key(), "100", ConsistencyLevel.QUORUM);
        two.runForMillis(500);
        assertThat(put.get()).as(OUTCOME).isNull();

        two.gate.release();
        applied(two.await(put));
        assertThat(two.participant.balance()).isEqualTo(100);
    }

    @Test
    void aReadWaitsUntilTheFinishIsCommitted() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.commitWithoutFinish(two.transfer());
        two.participant.followers().forEach(follower -> follower.timed.forceNanos(900_000_000));
        two.gate.release();
        two.runForMillis(300);

        assertThat(two.participant.balance()).as(OUTCOME).isEqualTo(11);
    }

    @Test
    void aLockOutlastsItsLeader() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.commitWithoutFinish(two.transfer());
        two.participant.replaceLeader();

        two.assertParticipantKeyIsUnreadable();
        assertThat(two.recover()).isOne();
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    void aLockOutlastsAnUnreachableHomeAndIsReported() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.commitWithoutFinish(two.transfer());
        two.gate.hold(STEP);
        two.runForMillis(35_000);
        long oldestMillis = StrongScript.core(two.participant.leader()).groups().oldestLockMillis();

        assertThat(two.recover()).isOne();
        assertThat(oldestMillis).isBetween(30_000L, 36_000L);
    }

    @Test
    void aLockWithoutADecisionEnds() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(LOCKED);
        two.submit(two.transfer());
        two.gate.awaitHeld(LOCKED);
        two.home.replaceLeader();

        assertThat(two.recover()).isZero();
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    void aLockedKeyIsNotReleasedAndHoldsTheWatermark() {
        TwoPhaseScript two = new TwoPhaseScript();
        Side side = two.participant;
        applied(two.script.delete(side.leader(), side.key(), ConsistencyLevel.STRONG));
        two.commitWithoutFinish(txn(add(two.home.key(), -1), add(side.key(), 11)));
        long version = two.gate.awaitHeld(FINISH).getTxnStep().getFinish().getVersion();

        for (int i = 0; i < 6; i++) {
            two.runForMillis(20_000); // The watermark is a minute behind.
            new Replicas(two.script.cluster).repairNow();
        }
        two.runForMillis(3_000);

        assertThat(side.probe().record(side.key()).ownership()).as(STORED).isEqualTo(KeyOwnership.OWNED);
        assertThat(side.probe().coverage()).as(VERSION).isPositive().isLessThan(version);
        assertThat(two.recover()).isOne();
    }

    @Test
    void aSingleLeaderStoresARecordForAnAbsentKeyThatItLocks() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.script.operator.setSingleLeaderMode(2);
        two.script.awaitSettled();
        two.runForMillis(12_000);
        Key absent = two.participant.otherKeys(1).getFirst();
        two.commitWithoutFinish(txn(add(two.home.key(), 0), put(absent, "new")));
        two.runForMillis(3_000);

        assertThat(two.participant.probe().record(absent).ownership())
                .as(STORED)
                .isEqualTo(KeyOwnership.OWNED);
    }

    // --- what is reported, and when

    @Test
    void aLockThatIsNotCommittedIsNotReported() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(two.participant.entries());
        two.submit(two.transfer());
        two.runForMillis(200);
        loseUncommittedEntries(two, two.participant);

        assertThat(two.recover()).isLessThan(2);
    }

    @Test
    void aDecisionThatIsNotCommittedIsNotFinished() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(two.home.entries());
        two.submit(two.transfer());
        two.runForMillis(200);
        loseUncommittedEntries(two, two.home);

        assertThat(two.recover()).isZero();
    }

    @Test
    void aNewLeaderDoesNotFinishADecisionThatIsNotCommitted() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(two.home.entries().or(two.home.otherCandidates()));
        two.submit(two.transfer());
        two.runForMillis(200);
        startNextTermAtHome(two);
        two.runForMillis(500);
        loseUncommittedEntries(two, two.home);

        assertThat(two.recover()).isZero();
    }

    @Test
    void aFinishThatIsNotCommittedIsNotReported() {
        TwoPhaseScript two = new TwoPhaseScript();
        PeerMessage lock = lockAndHoldResult(two);
        assertThat(lock.getTxnStepResponse().getKeysCount()).isOne();
        two.gate.release();
        two.gate.hold(two.participant.entries());
        two.gate.awaitHeld(two.participant.entries());
        two.runForMillis(200);
        loseUncommittedEntries(two, two.participant);

        assertThat(two.recover()).isOne();
    }

    @Test
    void anIsolatedLeaderReportsNeitherAnAbortNorAFinish() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.commitWithoutFinish(two.transfer());
        TxnStep finish = two.gate.awaitHeld(FINISH).getTxnStep();
        TxnStep.Builder unknown =
                finish.toBuilder().setAttempt(finish.getAttempt().toBuilder().setCounter(99));
        two.gate.hold(_ -> false);
        SimMachine home = two.home.leader();
        SimMachine participant = two.participant.leader();

        two.script.cut(participant, two.participant.followers());
        assertThat(two.send(home, participant, two.participant, unknown.build()))
                .as(OUTCOME)
                .isNotEqualTo(TxnStepResult.Status.DONE);
        two.script.cut(home, two.home.followers());
        assertThat(two.send(participant, home, two.home, unknown.setAsk(true).build()))
                .as(OUTCOME)
                .isNotEqualTo(TxnStepResult.Status.ABORTED);
    }

    @Test
    void theResponseFollowsTheLastFinish() {
        TwoPhaseScript two = new TwoPhaseScript();
        var outcome = two.commitWithoutFinish(two.transfer());
        two.runForMillis(3_000);
        assertThat(outcome.get()).as(OUTCOME).isNull();

        assertThat(two.recover()).isOne();
        committed(outcome.get());
    }

    @Test
    void aReplayFollowsTheLastFinishUnderAnyLeader() {
        TwoPhaseScript two = new TwoPhaseScript();
        Transaction transfer = TwoPhaseScript.keyed(two.transfer());
        two.commitWithoutFinish(transfer);
        assertThat(two.await(two.submit(transfer, 500))).as(OUTCOME).isNotInstanceOf(Outcome.Committed.class);
        two.home.replaceLeader();
        assertThat(two.await(two.submit(transfer, 3_000))).as(OUTCOME).isNotInstanceOf(Outcome.Committed.class);

        assertThat(two.recover()).isOne();
        assertThat(committed(two.run(transfer)).replayed()).isTrue();
    }

    // --- decisions

    @Test
    void anAttemptIsNotDecidedInALaterTerm() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(LOCKED.or(two.home.otherCandidates()));
        two.submit(two.transfer());
        two.gate.awaitHeld(LOCKED);
        startNextTermAtHome(two);
        two.runForMillis(2_000); // The participant asks, and ends its lock.
        two.gate.release();

        assertThat(two.recover()).isLessThan(2);
    }

    @Test
    void aDeadlineAfterTheProposalAbortsNothing() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(two.home.entries());

        Outcome outcome = two.await(two.submit(two.transfer(), 300));
        two.gate.release();

        assertThat(two.recover()).isOne();
        assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void theVersionIsAboveTheLockAndTheSameInAllPartitions() {
        TwoPhaseScript two = new TwoPhaseScript();
        long locked = lockAndHoldResult(two).getTxnStepResponse().getTimestamp() + (400L << Hlc.COUNTER_BITS);
        two.gate.release(message -> message.toBuilder()
                .setTxnStepResponse(message.getTxnStepResponse().toBuilder().setTimestamp(locked))
                .build());
        two.runForMillis(3_000);

        long version = two.home.probe().record(two.home.key()).greatestHlc();
        assertThat(version).as(VERSION).isGreaterThan(locked);
        assertThat(two.participant.probe().record(two.participant.key()).greatestHlc())
                .as(VERSION)
                .isEqualTo(version);
    }

    @Test
    void aRepeatedFinishDoesNotEndAnotherLock() {
        TwoPhaseScript two = new TwoPhaseScript();
        var first = two.commitWithoutFinish(two.transfer());
        PeerMessage finish = two.gate.awaitHeld(FINISH);
        two.gate.release();
        committed(two.await(first));
        two.commitWithoutFinish(two.transfer());
        two.gate.hold(FINISH.and(sent -> !sent.message().getTxnStep().equals(finish.getTxnStep())));

        two.repeat(finish);

        assertThat(two.recover()).isEqualTo(2);
    }

    @Test
    void aRepeatedLockAndFinishUndoNoLaterWrite() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(LOCK);
        var outcome = two.submit(two.transfer());
        PeerMessage lock = two.gate.awaitHeld(LOCK);
        two.gate.release();
        two.gate.hold(FINISH);
        PeerMessage finish = two.gate.awaitHeld(FINISH);
        two.gate.release();
        committed(two.await(outcome));
        applied(two.script.put(two.participant.leader(), two.participant.key(), "100", ConsistencyLevel.STRONG));

        two.repeat(lock);
        two.repeat(finish);

        assertThat(two.participant.balance()).as(STORED).isEqualTo(100);
    }

    @Test
    void aForcedRecoveryThatLosesTheDecisionEndsTheLock() {
        TwoPhaseScript two = new TwoPhaseScript();

        loseTransferAt(two, two.home);

        assertThat(two.home.balance()).isEqualTo(10);
        assertThat(two.participant.balance()).isEqualTo(10);
        committed(two.run(two.transfer()));
    }

    @Test
    void aForcedRecoveryThatLosesTheLockStillFinishesTheTransfer() {
        TwoPhaseScript two = new TwoPhaseScript();

        loseTransferAt(two, two.participant);

        assertThat(two.home.balance()).isEqualTo(9);
        assertThat(two.participant.balance()).isEqualTo(11);
        committed(two.run(two.transfer()));
    }

    /** Recovers the side from a replica that has missed the entries of a decided transfer. */
    private static void loseTransferAt(TwoPhaseScript two, Side side) {
        SimMachine survivor = side.followers().getFirst();
        List<SimMachine> lost = new ArrayList<>(side.replicas());
        lost.remove(survivor);
        two.gate.hold(FINISH.or(side.entries().and(sent -> sent.to().equals(survivor.name))));
        two.submit(two.transfer());
        two.gate.awaitHeld(FINISH);
        for (SimMachine machine : lost) {
            machine.takeOffline();
            machine.lostData = true;
        }
        two.runForMillis(10);
        two.gate.hold(_ -> false);

        two.script.operator.forceRecovery(Set.copyOf(lost));

        two.runForMillis(5_000);
        lost.forEach(SimMachine::bringOnline);
        two.script.awaitSettled();
        two.runForMillis(5_000);
        assertThat(new Replicas(two.script.cluster).occupiedSlot()).isEmpty();
    }

    // --- contention

    @Test
    void transfersInOppositeDirectionsDoNotDeadlock() {
        TwoPhaseScript two = new TwoPhaseScript();
        Transaction back = txn(add(two.participant.key(), -1), add(two.home.key(), 1));
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            two.home.leader().submit(TwoPhaseScript.command(two.home.leader(), two.transfer(), 3_000), outcomes::add);
            two.participant
                    .leader()
                    .submit(TwoPhaseScript.command(two.participant.leader(), back, 3_000), outcomes::add);
        }
        two.script.await("all end", () -> outcomes.size() == 20);

        assertThat(outcomes).as(OUTCOME).hasOnlyElementsOfType(Outcome.Committed.class);
        assertThat(two.recover()).isZero();
    }

    @Test
    void aTransactionOf128KeysCompletesAmongWritersOfHotKeys() {
        TwoPhaseScript two = new TwoPhaseScript();
        List<Transaction.Operation> puts =
                new ArrayList<>(List.of(add(two.participant.key(), 0), add(two.home.key(), 0)));
        IntStream.range(0, 126).forEach(i -> puts.add(put(Key.of("wide-" + i), "value")));
        AtomicReference<Outcome> wide = new AtomicReference<>();
        for (int i = 0; i < 8; i++) {
            repeatUntil(two.home.leader(), i % 2 == 0 ? two.transfer() : txn(add(two.participant.key(), 0)), wide);
        }
        two.runForMillis(100);

        two.home
                .leader()
                .submit(TwoPhaseScript.command(two.home.leader(), new Transaction(List.of(), puts), 2_000), wide::set);

        assertThat(committed(two.await(wide)).results()).hasSize(128);
        assertThat(two.recover()).isGreaterThan(4);
    }

    @Test
    void conflictingWideTransactionsCommitTheirLocksInParallel() {
        TwoPhaseScript two = new TwoPhaseScript();
        committed(two.run(two.inAllPartitions()));
        two.script.cluster.machines.forEach(machine -> machine.timed.forceNanos(50_000_000));
        long before = two.script.cluster.world.nanos();

        Stream.generate(() -> two.submit(two.inAllPartitions()))
                .limit(10)
                .toList()
                .forEach(outcome -> committed(two.await(outcome)));

        long commitsEach = (two.script.cluster.world.nanos() - before) / 50_000_000 / 10;
        assertThat(commitsEach).as("successive fsyncs").isLessThan(SimCluster.PARTITIONS);
        assertThat(two.recover()).isEqualTo(11);
    }

    @Test
    void aReservationEndsIfItsAbortIsLost() {
        TwoPhaseScript two = new TwoPhaseScript();
        two.gate.hold(RESERVED.or(sent -> sent.message().getTxnStep().hasFinish()));
        var outcome = two.submit(two.inAllPartitions(), 300);
        two.gate.awaitHeld(RESERVED);
        assertThat(two.await(outcome)).isInstanceOf(Outcome.NotApplied.class);
        two.runForMillis(2_000);

        assertThat(two.script.read(two.participant.leader(), two.participant.key(), ConsistencyLevel.STRONG))
                .as(OUTCOME)
                .isNotInstanceOf(Outcome.NotApplied.class);
        assertThat(two.recover()).isZero();
    }

    @Test
    void aLockIncludesAWriteThatFollowedTheLossOfItsReservation() {
        TwoPhaseScript two = new TwoPhaseScript();
        Predicate<Sent> lock = LOCK.and(sent -> sent.message().getPartition() == two.participant.partition()
                && !sent.message().getTxnStep().getLock().getReserve());
        two.gate.hold(lock);
        var outcome = two.submit(two.inAllPartitions());
        TxnStep held = two.gate.awaitHeld(lock).getTxnStep();
        two.repeat(PeerMessage.newBuilder()
                .setTxnStep(held.toBuilder().setFinish(TxnFinish.getDefaultInstance()))
                .build());
        applied(two.script.put(two.participant.leader(), two.participant.key(), "100", ConsistencyLevel.STRONG));
        two.gate.release();

        committed(two.await(outcome));
        assertThat(two.participant.balance()).isEqualTo(101);
    }

    @Test
    void aWideTransactionReadsValuesThatAreTooLargeForParallelLocks() {
        TwoPhaseScript two = new TwoPhaseScript();
        List<Transaction.Operation> operations =
                new ArrayList<>(two.inAllPartitions().operations());
        for (Key large : two.participant.otherKeys(2)) {
            committed(two.run(txn(put(large, "x".repeat(20_000)))));
            operations.add(new Transaction.Get(large));
        }

        assertThat(committed(two.run(new Transaction(List.of(), operations)))
                        .results()
                        .getLast()
                        .value())
                .hasSize(20_000);
        assertThat(two.recover()).isOne();
    }

    private static void repeatUntil(SimMachine machine, Transaction txn, AtomicReference<Outcome> ended) {
        if (ended.get() == null) {
            machine.submit(
                    TwoPhaseScript.command(machine, txn, 5_000),
                    _ -> machine.cluster.world.at(0, () -> repeatUntil(machine, txn, ended)));
        }
    }

    @Test
    void aReadOfSeveralKeysSeesNoPartOfATransfer() {
        TwoPhaseScript two = new TwoPhaseScript();
        List<SimMachine> remote = two.participant.replicas();
        SimMachine reader = two.home.followers().getFirst();
        two.gate.hold(sent -> sent.from().equals(reader.name)
                && sent.message().getId() != 0
                && remote.contains(two.script.cluster.machine(sent.to())));
        AtomicReference<Outcome> audit = new AtomicReference<>();
        Transaction both = txn(new Transaction.Get(two.home.key()), new Transaction.Get(two.participant.key()));
        reader.submit(TwoPhaseScript.command(reader, both, 5_000), audit::set);
        two.runForMillis(20);
        committed(two.run(two.transfer()));
        two.gate.release();

        assertThat(Transfers.total(committed(two.await(audit))))
                .as(TwoPhaseScript.TOTAL)
                .isEqualTo(20);
    }

    // --- resources

    @Test
    void aTransactionWithoutASlotIsRefused() {
        TwoPhaseScript two = new TwoPhaseScript();
        List<Key> homes = two.home.otherKeys(InternalKeys.SLOTS);
        List<Key> others = two.participant.otherKeys(InternalKeys.SLOTS);
        two.gate.hold(FINISH);
        for (int i = 0; i < InternalKeys.SLOTS; i++) {
            two.submit(txn(put(homes.get(i), "a"), put(others.get(i), "b")));
        }
        two.runForMillis(1_000);

        assertThat(two.await(two.submit(two.transfer(), 300)))
                .as(OUTCOME)
                .matches(outcome -> outcome instanceof Outcome.NotApplied error && error.reason() == Reason.OVERLOADED);
        assertThat(two.recover()).isZero();
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    void fullDisksRefuseLocksButNeitherFinishesNorDeletes() {
        TwoPhaseScript two = new TwoPhaseScript();
        var outcome = two.commitWithoutFinish(two.transfer());
        two.participant.replicas().forEach(machine -> machine.setDiskFull(true));
        two.runForMillis(3_000);
        two.gate.hold(_ -> false);

        assertThat(two.await(outcome)).as(OUTCOME).isInstanceOf(Outcome.Committed.class);
        refused(two.run(two.transfer()), Reason.DISK_FULL);
        assertThat(two.home.balance()).isEqualTo(9);
        two.home.replicas().forEach(machine -> machine.setDiskFull(true));
        two.runForMillis(3_000);
        committed(two.run(TwoPhaseScript.keyed(
                txn(new Transaction.Delete(two.home.key()), new Transaction.Delete(two.participant.key())))));
    }

    /** Returns the participant's response, which the gate holds. */
    private static PeerMessage lockAndHoldResult(TwoPhaseScript two) {
        two.gate.hold(LOCKED);
        two.submit(two.transfer());
        return two.gate.awaitHeld(LOCKED);
    }

    /** The gate must hold the other candidates, so that the same replica leads. */
    private static void startNextTermAtHome(TwoPhaseScript two) {
        SimMachine leader = two.home.leader();
        two.script.cut(leader, two.home.followers());
        two.script.send(leader, two.home.otherKeys(1).getFirst(), "wakes the group");
        two.script.await("the leader has stepped down", () -> !leader.leads(two.home.partition()));
        two.script.heal();
        two.script.await("it leads again", () -> leader.leads(two.home.partition()));
    }

    /** The next leader lacks the entries that the gate has held. */
    private static void loseUncommittedEntries(TwoPhaseScript two, Side side) {
        side.leader().takeOffline();
        two.runForMillis(10);
        two.gate.hold(_ -> false);
        side.leader();
        two.runForMillis(500);
    }
}
