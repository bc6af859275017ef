package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.ring.LogName;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Partitions that pass from their own Raft logs to a shared one, and back. */
class LogHandoverTest extends SharedLogScript {
    @Test
    void aHandoverKeepsAWriteThatIsOnlyInThePreviousLog() {
        put(first, "old");
        script.cluster.world.runForMillis(2_000);
        put(first, "new");

        share();

        assertValue(first, "new");
    }

    /** The preferred leader keeps the value "old", while the others store "new" and start the shared log. */
    private void missHandover() {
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
    }

    @Test
    void aReplicaThatMissedAHandoverDoesNotLeadBeforeItHasTheRecords() {
        missHandover();
        holdRepair();
        script.cluster.world.runForMillis(15_000);

        assertValue(second, "new");
        gate.release();
        script.await("it leads", () -> first.leads(1));
        assertValue(first, "new");
    }

    /** It never learns that it is restored, and only it and the damaged leader have the last write. */
    @Test
    void aReplicaThatMissedAHandoverLeadsOnceItHasCaughtUp() {
        missHandover();
        SimMachine leader = script.leader(1);
        SimMachine lagging = MoveScript.firstNotIn(script.othersThan(first), List.of(leader));
        gate.hold(sent -> (sent.to().equals(lagging.name) && sent.message().hasGroupMessage())
                || sent.isRaft(0, message -> message.getAppend().getHeals() != 0));
        put(leader, "last");

        script.cut(leader, script.othersThan(leader));
        script.markSuspect(leader, 0);
        script.cluster.world.runForMillis(1_000);
        gate.hold(_ -> false);
        script.heal();
        script.cluster.world.runForMillis(10_000);

        assertValue(lagging, "last");
    }

    /** Its new log starts at once, to record the loss. The previous one still needs its acknowledgement. */
    @Test
    void aHandoverFinishesAfterOneOfTwoReplicasHasLostData() {
        script.operator.setDesired(3, 2, 2, 2);
        script.await("two replicas are left", () -> script.ring().replicas(1).size() == 2 && script.operator.settled());
        String value = compactLog(1);

        damageInHandover(script.machines(script.ring().replicas(1)).getLast());
        gate.hold(_ -> false);
        script.cluster.world.runForMillis(20_000);

        assertValue(first, value);
    }

    /** The damaged replica leads the previous log again, but can offer records only as a member of the new one. */
    @Test
    void aLaggingReplicaFinishesAHandoverWithTheRecordsOfAFollower() {
        List<SimMachine> replicas = script.machines(script.ring().replicas(1));
        Predicate<MessageGate.Sent> catchUp = catchUpOf(replicas.getLast(), 1);
        gate.hold(catchUp);
        String value = compactLog(1);

        damageInHandover(replicas.getFirst());
        gate.hold(catchUp);
        script.cluster.world.runForMillis(10_000);
        replicas.get(1).takeOffline();
        script.cluster.world.runForMillis(10_000);
        replicas.get(1).bringOnline();
        script.cluster.world.runForMillis(5_000);
        gate.hold(_ -> false);
        script.cluster.world.runForMillis(20_000);

        assertValue(first, value);
    }

    /** Neither of them can start the new log before it has copied a partition whose log the other has closed. */
    @Test
    void twoReplicasThatLagInDifferentLogsFinishAHandoverWithoutTheThird() {
        SimMachine third = script.othersThan(first).getLast();
        gate.hold(catchUpOf(second, 0).or(catchUpOf(third, 3)));
        compactLog(0);
        compactLog(3);
        put(first, "old");
        script.cluster.sharesLogs = true;
        script.await("the handover has started", () -> script.ring().isHandedOver(1));
        script.cluster.world.runForMillis(3_000);

        first.takeOffline();
        gate.hold(_ -> false);
        script.cluster.world.runForMillis(20_000);

        assertValue(second, "old");
    }

    /** The entries of a partition's own log, and all records. */
    private static Predicate<MessageGate.Sent> catchUpOf(SimMachine machine, int partition) {
        return sent -> sent.message().hasExchangeRequest()
                ? sent.from().equals(machine.name)
                : sent.to().equals(machine.name)
                        && sent.isRaft(partition, message -> message.getAppend().getEntriesCount() > 0);
    }

    /** Returns the last value of the partition's key. */
    private String compactLog(int partition) {
        String value = "v".repeat(2_000);
        for (int i = 0; i < 200; i++) {
            StrongScript.applied(
                    script.put(script.leader(partition), script.keyOf(partition), value, ConsistencyLevel.STRONG));
        }
        script.cluster.world.runForMillis(3_000);
        return value;
    }

    /** Leaves all Raft messages held. */
    private void damageInHandover(SimMachine machine) {
        script.cluster.sharesLogs = true;
        script.await("the handover has started", () -> script.ring().isHandedOver(1));
        gate.hold(sent -> sent.message().hasGroupMessage()
                || sent.message().hasGroupHeartbeats()
                || sent.message().hasExchangeRequest());
        script.await("all nodes know it", () -> script.allNodesUse(script.ring()));
        script.ring().partitionsOf(script.ring().log(1)).forEach(partition -> script.markSuspect(machine, partition));
        script.cluster.world.runForMillis(1_000);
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

    @Test
    void aHandoverKeepsTheWritesThatArriveDuringIt() {
        put(first, "0");
        script.cluster.sharesLogs = true;
        for (int i = 0; i < 1_000; i++) {
            submit(first, increment(key).with(new Transaction.Idempotency("request-" + i, 1, "")));
            script.cluster.world.runForMillis(2);
        }

        assertThat(script.ring().logs()).allMatch(LogName::shared);
        assertAllCommit();
        assertValue(first, "1000");
    }

    /** The previous log has a leader, but cannot commit its last entry yet. */
    @Test
    void thePreviousLogGetsNoWriteUnderTheRingOfTheHandover() {
        put(first, "old");
        gate.hold(sent -> sent.isRaft(1, message -> message.getAppend().getEntriesCount() > 0));
        script.cluster.sharesLogs = true;
        gate.awaitHeld(_ -> true);
        AtomicReference<Outcome> outcome = script.putAsync(first, key, "late", ConsistencyLevel.STRONG);
        script.cluster.world.runForMillis(100);
        gate.release();
        AtomicInteger writes = new AtomicInteger();
        gate.hold(sent -> !sent.message().getSharedLog()
                && sent.message().getGroupMessage().toStringUtf8().contains("late")
                && writes.incrementAndGet() < 0);
        script.await("the write has ended", () -> outcome.get() != null);

        assertThat(writes).as("value").hasValue(0);
        StrongScript.applied(outcome.get());
        assertValue(second, "late");
    }

    /** No log can commit its last entry. If the ring forgot the previous logs, no replica could lead the new one. */
    @Test
    void aHandoverWaitsForAMajority() {
        put(first, "old");
        gate.hold(sent -> sent.message().hasGroupMessage() || sent.message().hasGroupHeartbeats());
        script.cluster.sharesLogs = true;
        script.await("the handover has started", () -> script.ring().isHandedOver(1));
        script.cluster.world.runForMillis(5_000);
        gate.hold(_ -> false);
        script.cluster.world.runForMillis(5_000);

        assertValue(first, "old");
    }
}
