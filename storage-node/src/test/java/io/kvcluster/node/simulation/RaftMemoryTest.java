package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.PARTITION;
import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.storage.raft.RaftLog;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Raft entries of all groups stay within the node's memory budget, regardless of follower lag and client load. */
class RaftMemoryTest {
    private static final int VALUE_BYTES = 4_000;
    private static final long BUDGET = 48_000;
    /** An admitted write and a batch of entries that is read back may exceed the budget. */
    private static final long SLACK = 4 * VALUE_BYTES;

    private static final NodeSetup SMALL = NodeSetup.DEFAULT.with(GroupSettings.DEFAULT.withMemory(BUDGET));

    private long peak;

    @Test
    void entriesForAnAbsentFollowerStayWithinTheBudgetAlsoAfterARestart() {
        StrongScript strong = watched(StrongScript.singleLeader(3, 2, SMALL));
        SimMachine absent = strong.followers().getFirst();
        strong.takeDown(absent);
        List<Key> keys =
                IntStream.range(0, 60).mapToObj(i -> Key.of("large-" + i)).toList();
        keys.forEach(key -> strong.put(key, value(key)));

        SimMachine leader = strong.leader();
        leader.kill();
        leader.boot();
        absent.bringOnline();
        strong.runForMillis(3_000);

        keys.forEach(key -> assertThat(strong.get(key)).containsExactly(value(key)));
        strong.script.await(
                "the follower has caught up",
                () -> core(strong.leader()).groups().report().lag() == 0);
        assertThat(peak).isPositive().isLessThan(BUDGET + SLACK);
    }

    @Test
    @Tag("tier2")
    void uncommittedEntriesAreEvictedAndCommitLater() {
        StrongScript strong = watched(StrongScript.singleLeader(3, 3, SMALL));
        SimMachine leader = strong.leader();
        SimMachine slow = strong.followers().getFirst();
        slow.timed.forceNanos(50_000_000_000L);
        List<Key> keys =
                IntStream.range(0, 20).mapToObj(i -> Key.of("large-" + i)).toList();

        for (Key key : keys) {
            strong.script.send(leader, key, value(key));
            strong.script.await("the write has expired", deadline(strong, 1_100));
        }
        assertThat(core(leader).groups().health().stalled()).isNotEmpty();
        slow.timed.forceNanos(200_000);
        // A segment rotation may still be under way, with three fsyncs of up to 1.5 times the mean.
        strong.runForMillis(3 * 75_000);
        strong.script.await(
                "the groups commit again", () -> core(leader).groups().report().lag() == 0);

        keys.forEach(key -> assertThat(strong.get(key)).containsExactly(value(key)));
        assertThat(peak).isPositive().isLessThan(BUDGET + SLACK);
    }

    @Test
    void aBurstIsAdmittedAsMemoryBecomesFree() {
        StrongScript strong = watched(StrongScript.singleLeader(3, 2, SMALL));
        SimMachine leader = strong.leader();

        List<AtomicReference<Outcome>> writes = IntStream.range(0, 60)
                .mapToObj(i -> Key.of("large-" + i))
                .map(key -> strong.script.putAsync(leader, key, value(key), ConsistencyLevel.STRONG))
                .toList();
        strong.script.await("all writes end", () -> writes.stream().allMatch(write -> write.get() != null));

        writes.forEach(write -> applied(write.get()));
        assertThat(peak).isPositive().isLessThan(BUDGET + SLACK);
    }

    @Test
    @Tag("lengthy")
    void evictedEntriesCommitEvenIfTheirMetadataAloneExhaustsTheBudget() {
        StrongScript strong = StrongScript.singleLeader(3, 3, SMALL);
        SimMachine leader = strong.leader();
        List<Key> keys = strong.keys(200);
        keys.forEach(key -> strong.put(key, "small"));
        SimMachine slow = strong.followers().getFirst();
        slow.timed.forceNanos(250_000_000_000L);

        List<Outcome> deletes = keys.stream()
                .map(key -> strong.script.delete(leader, key, ConsistencyLevel.STRONG))
                .toList();
        StrongScript.refused(deletes.getLast(), Reason.OVERLOADED);
        slow.timed.forceNanos(200_000);
        // A segment rotation may still be under way, with three fsyncs of up to 1.5 times the mean.
        strong.runForMillis(3 * 375_000);

        strong.put(strong.key, "next");
        assertThat(strong.get(keys.getFirst())).isEmpty();
    }

    @Test
    void anIdleGroupDoesNotKeepDroppedEntriesInItsLog() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, value(strong.key));
        strong.runForMillis(3_000);

        for (SimMachine machine : strong.replicas()) {
            AtomicReference<RaftLog.Recovered<Integer>> kept = new AtomicReference<>();
            core(machine)
                    .loops()
                    .getFirst()
                    .post(() -> core(machine).store().raftLog().load(PARTITION, bytes -> bytes.length, kept::set));
            strong.script.await("the log is read", () -> kept.get() != null);
            assertThat(kept.get().entries()).isEmpty();
        }
    }

    private static BooleanSupplier deadline(StrongScript strong, int millis) {
        long end = strong.nowMillis() + millis;
        return () -> strong.nowMillis() >= end;
    }

    private StrongScript watched(StrongScript strong) {
        strong.script.watch(() -> strong.script.cluster.machines.stream()
                .filter(SimMachine::isResponsive)
                .forEach(machine -> peak = Math.max(peak, core(machine).groups().memoryBytes())));
        return strong;
    }

    private static String value(Key key) {
        return key + "v".repeat(VALUE_BYTES);
    }
}
