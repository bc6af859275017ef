package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.refused;
import static io.kvcluster.node.simulation.TwoPhaseScript.add;
import static io.kvcluster.node.simulation.TwoPhaseScript.keyed;
import static io.kvcluster.node.simulation.TwoPhaseScript.txn;
import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static io.kvcluster.node.simulation.TxnRulesTest.STORED;
import static io.kvcluster.node.simulation.TxnRulesTest.committed;
import static io.kvcluster.node.simulation.TxnRulesTest.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.peer.DataInUse;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Scripts for the rules of receipts and of internal records in general. {@link TxnFaultsTest} removes each rule. */
class ReceiptRulesTest {
    private final StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
    private final Transaction increment = keyed(txn(add(strong.key, 1)));

    private Outcome run(Transaction txn) {
        return strong.script.outcome(strong.leader(), TwoPhaseScript.command(strong.leader(), txn, 5_000));
    }

    @Test
    void aRepetitionFindsAReceiptThatIsNotCommittedYet() {
        strong.put(strong.key, "0");
        strong.followers().forEach(follower -> follower.timed.forceNanos(300_000_000));
        strong.leader().submit(TwoPhaseScript.command(strong.leader(), increment, 5_000), _ -> {});
        strong.runForMillis(20);

        Outcome repeated = run(increment);

        assertThat(counter(repeated)).as(OUTCOME).isOne();
        assertThat(committed(repeated).replayed()).isTrue();
    }

    @Test
    void aNodeResendsARequestWhoseLeaderDiedAfterCommittingIt() {
        strong.put(strong.key, "0");
        SimMachine follower = strong.followers().getFirst();
        MessageGate gate = new MessageGate(strong.script);
        Predicate<MessageGate.Sent> response = sent -> sent.message().hasForwardAnswer();
        gate.hold(response);
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        follower.submit(TwoPhaseScript.command(follower, increment, 10_000), outcome::set);
        gate.awaitHeld(response);
        strong.leader().takeOffline();
        gate.hold(_ -> false);
        strong.script.await("the request ends", () -> outcome.get() != null);

        assertThat(outcome.get()).as(OUTCOME).isInstanceOf(Outcome.Committed.class);
        assertThat(counter(outcome.get())).as(OUTCOME).isOne();
        assertThat(committed(outcome.get()).replayed()).isTrue();
    }

    @Test
    void aMissingLeaderDoesNotSettleAnUnknownOutcome() {
        strong.put(strong.key, "0");
        SimMachine follower = strong.followers().getFirst();
        MessageGate gate = new MessageGate(strong.script);
        Predicate<MessageGate.Sent> response = sent -> sent.message().hasForwardAnswer();
        gate.hold(response);
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        Transaction ofLibrary = increment.with(new Transaction.Idempotency("library", 1, ""));
        follower.submit(TwoPhaseScript.command(follower, ofLibrary, 5_000), outcome::set);
        gate.awaitHeld(response);
        strong.script.othersThan(follower).forEach(SimMachine::takeOffline);
        strong.script.await("the request ends", () -> outcome.get() != null);

        assertThat(outcome.get()).as(OUTCOME).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aFailureIsReplayedAfterItsCauseIsGone() {
        strong.put(strong.key, "text");
        refused(run(increment), Reason.NOT_AN_INTEGER);
        strong.put(strong.key, "0");

        assertThat(run(increment)).as(OUTCOME).isInstanceOf(Outcome.NotApplied.class);
        assertThat(strong.get(strong.key)).containsExactly("0");
    }

    @Test
    void aKeyBelongsToOneRequestSequenceAndCaller() {
        Transaction second = increment.with(
                new Transaction.Idempotency(increment.idempotency().key(), 1, ""));
        assertThat(counter(run(increment))).isOne();

        refused(run(keyed(txn(add(strong.key, 2)))), Reason.IDEMPOTENCY_KEY_REUSED);
        assertThat(counter(run(second))).isEqualTo(2);
        refused(run(increment), Reason.IDEMPOTENCY_KEY_REUSED);
        assertThat(counter(run(second.ofCaller("another")))).isEqualTo(3);
        LinkScript.restart(strong.script);
        strong.script.electLeaders();
        assertThat(counter(run(second))).isEqualTo(2);
    }

    @Test
    void anUnreadableReceiptIsNotTakenForAbsent() {
        committed(run(increment));
        replaceWithMalformedValue(InternalKeys.receipt(StrongScript.PARTITION, increment.idempotency()));

        assertThat(run(increment)).as(OUTCOME).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void anUnreadableSlotIsNotTakenForEmpty() {
        strong.put(strong.key, "0");
        replaceWithMalformedValue(InternalKeys.slot(StrongScript.PARTITION, 0));

        assertThat(run(txn(add(strong.key, 1)))).as(OUTCOME).isInstanceOf(Outcome.NotApplied.class);
    }

    private void replaceWithMalformedValue(Key key) {
        strong.runForMillis(3_000);
        Dot dot = new Dot(strong.leader().clock.wallMillis() << Hlc.COUNTER_BITS, new Actor(1, 1));
        for (SimMachine machine : strong.replicas()) {
            ReplicaProbe probe = new ReplicaProbe(strong.script, machine, StrongScript.PARTITION);
            KeyRecord stored = probe.record(key);
            probe.merge(
                    key,
                    new KeyRecord(
                            KeyOwnership.OWNED,
                            List.of(Sibling.value(dot, new byte[] {-1})),
                            stored.context().with(dot)));
        }
        LinkScript.restart(strong.script);
        strong.script.electLeaders();
    }

    @Test
    void listingsOmitInternalRecords() {
        committed(run(keyed(txn(add(strong.key, 1), add(strong.script.keyOf(StrongScript.PARTITION + 1), 1)))));
        strong.runForMillis(3_000);
        ReplicaProbe probe = new ReplicaProbe(strong.script, strong.leader(), StrongScript.PARTITION);

        assertThat(new Replicas(strong.script.cluster).internalRecords()).isNotEmpty();
        assertThat(((KeyLister.Result.Page) probe.listKeys()).keys())
                .as(OUTCOME)
                .contains(strong.key)
                .noneMatch(InternalKeys::includes);
    }

    @Test
    void onlyAnInternalRecordIsAnnouncedAsOne() {
        committed(run(txn(add(strong.key, 1))));
        strong.runForMillis(3_000);
        assertThat(strong.replicas())
                .noneMatch(machine -> StrongScript.core(machine).store().hasInternalRecords());

        committed(run(increment));
        strong.runForMillis(10);
        LinkScript.restart(strong.script);

        assertThat(strong.replicas()).as(STORED).allSatisfy(machine -> {
            NodeCore core = StrongScript.core(machine);
            String peer = StrongScript.core(strong.script.othersThan(machine).getFirst())
                    .store()
                    .identity()
                    .storeIdText();
            assertThat(core.store().hasInternalRecords()).isTrue();
            assertThat(core.peers().uses(peer, DataInUse.INTERNAL_RECORDS)).isTrue();
        });
    }
}
