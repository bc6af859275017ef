package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.replica.AppliedEntries;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.ring.LogName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Nodes with two loops, whose partitions can share a Raft log (ADR 67). {@link TxnFaultsTest} removes each rule. */
abstract class SharedLogScript extends RespScript {
    final MoveScript script;
    final MessageGate gate;

    /** The preferred leader of partition 0. */
    final SimMachine first;

    final SimMachine second;

    /** Its partition runs on another loop than the log. */
    final Key key;

    final List<Outcome> outcomes = new ArrayList<>();
    private int submitted;

    SharedLogScript() {
        this(3, NodeSetup.DEFAULT);
    }

    SharedLogScript(int machines, NodeSetup setup) {
        script = ScopedValue.where(MoveScript.LOOPS, 2)
                .where(SimRun.SIZE_FACTOR, 16)
                .call(() -> start(machines, setup));
        gate = new MessageGate(script);
        first = script.machines(script.ring().replicas(0)).getFirst();
        second = script.othersThan(first).getFirst();
        key = script.keyOf(1);
    }

    /** Its leaders propose closed times once a transaction has run. */
    static NodeSetup archiving() {
        return NodeSetup.DEFAULT.with(BackupScript.target(
                new MemoryArchive(), Duration.ofSeconds(30), Duration.ofDays(1), new BackupEvents() {}));
    }

    void share() {
        share(script);
    }

    static void share(MoveScript script) {
        script.cluster.sharesLogs = true;
        script.await(
                "the partitions share logs", () -> script.ring().logs().stream().allMatch(LogName::shared));
    }

    void put(SimMachine machine, String value) {
        StrongScript.applied(script.put(machine, key, value, ConsistencyLevel.STRONG));
    }

    void assertValue(SimMachine machine, String value) {
        assertThat(script.read(machine, key, ConsistencyLevel.STRONG))
                .as("value")
                .isInstanceOf(Outcome.Read.class);
        assertThat(script.get(machine, key, ConsistencyLevel.STRONG))
                .as("value")
                .containsExactly(value);
    }

    void holdRepair() {
        gate.hold(sent -> sent.message().hasExchangeRequest());
    }

    static String mset(int keys, String value) {
        return "MSET " + String.join(" ", each(keys, i -> "k" + i + " " + value));
    }

    static Transaction increment(Key... keys) {
        return new Transaction(
                List.of(),
                Stream.of(keys).map(each -> TwoPhaseScript.add(each, 1)).toList());
    }

    void submit(SimMachine machine, Transaction txn) {
        submit(machine, txn, 5_000);
    }

    void submit(SimMachine machine, Transaction txn, long timeoutMillis) {
        submitted++;
        machine.submit(TwoPhaseScript.command(machine, txn, timeoutMillis), outcomes::add);
    }

    void awaitOutcomes() {
        script.await("all have ended", () -> outcomes.size() == submitted);
    }

    void assertAllCommit() {
        awaitOutcomes();
        assertThat(outcomes).as(TxnRulesTest.OUTCOME).hasOnlyElementsOfType(Outcome.Committed.class);
    }

    /** Replaces the archiver as the reader of the replica's entries. The result has the last closed time that it reports. */
    AtomicLong followClosedTime(SimMachine machine, int partition) {
        AtomicLong closed = new AtomicLong();
        StrongScript.core(machine).replicas().get(partition).feed().follow(new AppliedEntries() {
            @Override
            public void onRecord(Key written, KeyRecord record) {}

            @Override
            public void onClosed(long hlc) {
                closed.set(hlc);
            }

            @Override
            public void onGap() {}
        });
        return closed;
    }
}
