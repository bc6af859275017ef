package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.PARTITION;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.version.KeyRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Scripts for the rules of transactions. {@link TxnFaultsTest} removes each rule. */
class TxnRulesTest {
    static final String OUTCOME = "the outcome";
    static final String STORED = "the stored record";
    private static final long MILLIS = 1_000_000;
    private static final int UNTIL_STORED_MILLIS = 3_000;

    @Test
    void aFailureWaitsForTheEntryThatItRead() {
        StrongScript strong = withCounter("5");
        strong.followers().forEach(follower -> follower.timed.forceNanos(400 * MILLIS));
        AtomicReference<Outcome> put =
                strong.script.putAsync(strong.leader(), strong.key, "text", ConsistencyLevel.STRONG);
        strong.runForMillis(10);

        refused(strong.script.outcome(strong.leader(), increment(strong.leader(), strong.key)), Reason.NOT_AN_INTEGER);

        assertThat(put.get()).as(OUTCOME).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void aFailureIsNotReportedIfTheEntryThatItReadIsReplaced() {
        StrongScript strong = withCounter("5");
        SimMachine leader = strong.leader();
        List<SimMachine> followers = strong.followers();
        followers.forEach(follower -> follower.timed.forceNanos(800 * MILLIS));
        strong.script.send(leader, strong.keys(1).getFirst(), "occupies the disks");
        strong.runForMillis(10);
        strong.script.send(leader, strong.key, "text");
        strong.runForMillis(10);
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        leader.submit(increment(leader, strong.key), outcome::set);
        strong.runForMillis(50); // The followers confirm the leader, but have not stored its entry.

        strong.script.cut(leader, followers);
        followers.forEach(SimMachine::losePower);
        strong.script.await("another replica leads", () -> followers.stream().anyMatch(each -> each.leads(PARTITION)));
        strong.script.heal();
        strong.script.await("the increment ends", () -> outcome.get() != null);

        assertThat(strong.get(strong.key)).doesNotContain("text");
        assertThat(outcome.get())
                .as(OUTCOME)
                .matches(ended -> ended instanceof Outcome.NotApplied error
                        ? error.reason() == Reason.NO_LEADER
                        : counter(ended) == 6); // The node may reach the new leader in time.
    }

    @Test
    void anIsolatedLeaderReportsNoFailure() {
        StrongScript strong = withCounter("text");
        SimMachine leader = strong.leader();
        strong.script.cut(leader, strong.followers());

        assertThat(strong.script.outcome(leader, increment(leader, strong.key)))
                .as(OUTCOME)
                .matches(outcome -> outcome instanceof Outcome.NotApplied error && error.retryable());
    }

    @Test
    void aFailedConditionDeletesAnExpiredValue() {
        StrongScript strong = withCounter("5");
        SimMachine leader = strong.leader();
        committed(strong.script.outcome(leader, command(leader, List.of(), new Transaction.Expire(strong.key, 100))));
        strong.runForMillis(200);

        refused(
                strong.script.outcome(
                        leader,
                        command(
                                leader,
                                List.of(new Transaction.IfExists(strong.key, true)),
                                new Transaction.Delete(strong.key))),
                Reason.CONDITION_FAILED);

        strong.runForMillis(UNTIL_STORED_MILLIS);
        // A tombstone without an expiry stays deleted regardless of the next leader's clock.
        assertThat(LinkScript.records(strong.script, strong.key))
                .as(STORED)
                .allMatch(record -> record.siblings().getFirst().tombstone()
                        && record.siblings().getFirst().expiryMillis() == 0);
    }

    @Test
    void aChangedExpiryReachesAReplicaThatMissedIt() {
        StrongScript strong = withCounter("5");
        SimMachine leader = strong.leader();
        strong.script.cut(strong.followers().getFirst(), strong.script.cluster.machines);
        Outcome.Committed changed = committed(
                strong.script.outcome(leader, command(leader, List.of(), new Transaction.Expire(strong.key, 60_000))));

        strong.script.heal();
        strong.runForMillis(3_000);

        assertThat(LinkScript.records(strong.script, strong.key)).allSatisfy(record -> {
            assertThat(record.greatestHlc()).isEqualTo(changed.version());
            assertThat(record.siblings().getFirst().value()).asString(UTF_8).isEqualTo("5");
            assertThat(record.siblings().getFirst().expiryMillis())
                    .isEqualTo(changed.results().getFirst().expiresAtMillis());
        });
    }

    @Test
    void concurrentIncrementsOfAValueOnDiskCountOnceAndShareFsyncs() {
        StrongScript strong = withCounter("100");
        LinkScript.restart(strong.script);
        strong.script.electLeaders();
        strong.runForMillis(1_000);
        strong.replicas().forEach(machine -> machine.timed.forceNanos(20 * MILLIS));
        SimMachine leader = strong.leader();
        List<Outcome> outcomes = new ArrayList<>();
        long before = strong.nowMillis();

        for (int i = 0; i < 50; i++) {
            leader.submit(increment(leader, strong.key), outcomes::add);
        }
        strong.script.await("the increments end", () -> outcomes.size() == 50);

        assertThat(outcomes.stream().map(TxnRulesTest::counter))
                .as(OUTCOME)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(101, 150).boxed().toList());
        assertThat(strong.nowMillis() - before).as("virtual milliseconds").isLessThan(200);
    }

    @Test
    void theFirstIncrementIncludesAQuorumWriteThatTheLeaderMissed() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        SimMachine leader = strong.leader();
        SimMachine follower = strong.followers().getFirst();
        strong.script.cut(leader, strong.followers());
        StrongScript.applied(strong.script.put(follower, strong.key, "41", ConsistencyLevel.QUORUM));
        strong.script.heal();

        assertThat(counter(strong.script.outcome(leader, increment(leader, strong.key))))
                .isEqualTo(42);
    }

    @Test
    void aTransactionThatOnlyReadsPromotesNothing() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        SimMachine leader = strong.leader();

        Outcome.Committed read =
                committed(strong.script.outcome(leader, command(leader, List.of(), new Transaction.Get(strong.key))));

        assertThat(read.version()).isZero();
        strong.runForMillis(UNTIL_STORED_MILLIS);
        assertThat(LinkScript.records(strong.script, strong.key)).containsOnly(KeyRecord.EMPTY);
    }

    @Test
    void aFollowerInSingleLeaderModeForwardsOnlyOnRequest() {
        StrongScript strong = StrongScript.singleLeader(3, 2, NodeSetup.DEFAULT);
        SimMachine follower = strong.followers().getFirst();

        refused(strong.script.outcome(follower, increment(follower, strong.key)), Reason.NOT_LEADER);

        assertThat(counter(strong.script.outcome(
                        follower, increment(follower, strong.key).forwardingToLeader())))
                .isOne();
    }

    @Test
    void aSynchronousIncrementIsOnTheSecondaryWhichAcceptsNoneItself() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        SimMachine east = LinkScript.first(link.east);
        SimMachine west = LinkScript.first(link.west);
        Command increment = increment(east, LinkScript.KEY);

        committed(link.east.outcome(
                east, increment.withRequest(increment.request().withReplication(ReplicationMode.SYNC))));

        assertThat(LinkScript.records(link.west, LinkScript.KEY)).anyMatch(record -> record.valueBytes() == 1);
        refused(link.west.outcome(west, increment(west, LinkScript.KEY)), Reason.READ_ONLY);
    }

    private static StrongScript withCounter(String value) {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, value);
        strong.runForMillis(UNTIL_STORED_MILLIS);
        return strong;
    }

    static Command increment(SimMachine machine, Key key) {
        return command(machine, List.of(), new Transaction.Increment(key, 1, Long.MIN_VALUE, Long.MAX_VALUE, 0));
    }

    static Command command(
            SimMachine machine, List<Transaction.Condition> conditions, Transaction.Operation... operations) {
        return new Command.Txn(
                new Transaction(conditions, List.of(operations)),
                RequestContexts.of(ConsistencyLevel.STRONG, machine.clock.nanos() + 15_000 * MILLIS));
    }

    static Outcome.Committed committed(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        return (Outcome.Committed) outcome;
    }

    static long counter(Outcome outcome) {
        return Long.parseLong(new String(committed(outcome).results().getFirst().value(), UTF_8));
    }
}
