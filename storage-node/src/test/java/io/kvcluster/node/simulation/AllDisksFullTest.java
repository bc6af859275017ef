package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With every disk full, puts fail immediately, reads and deletes work at every level, and deletes free space. */
@Tag("slow")
class AllDisksFullTest {
    private static final String VALUE = "x".repeat(1_000);
    private static final int MORE_THAN_FIT = 600;

    /** The index of that many keys, and the space that the store reserves for merging it. */
    private static final int INDEX_BYTES = 2 * MORE_THAN_FIT * 90;

    @ParameterizedTest(name = "single-leader write quorum {0}, written at {1}")
    @CsvSource({"0, QUORUM", "0, STRONG", "1, STRONG", "2, STRONG", "3, STRONG"})
    @Tag("lengthy")
    void readsAndDeletesWorkAndFreeSpace(int write, ConsistencyLevel writtenAt) {
        StrongScript strong = StrongScript.of(3, write, NodeSetup.DEFAULT);
        MoveScript script = strong.script;
        List<Key> written = fill(strong, writtenAt);

        long before = strong.nowMillis();
        refused(script.put(strong.leader(), strong.key, VALUE, ConsistencyLevel.STRONG), Reason.DISK_FULL);
        assertThat(strong.nowMillis() - before)
                .as("milliseconds until the refusal")
                .isLessThan(50);
        for (ConsistencyLevel level : ConsistencyLevel.values()) {
            Key key = written.get(level.ordinal());
            for (SimMachine machine : strong.replicas()) {
                assertThat(script.get(machine, key, level)).containsExactly(VALUE);
            }
        }
        for (int i = 0; i < written.size(); i++) {
            applied(script.delete(
                    strong.leader(), written.get(i), ConsistencyLevel.values()[i % ConsistencyLevel.values().length]));
            strong.runForMillis(20);
        }

        script.await("no disk is full", () -> strong.replicas().stream().noneMatch(AllDisksFullTest::isFull));
        strong.runForMillis(1_000);
        strong.put(strong.key, VALUE);
        assertThat(strong.get(written.getFirst())).isEmpty();
    }

    @Test
    void aTransactionMayDeleteButNotWriteAValue() {
        StrongScript strong = StrongScript.of(3, 0, NodeSetup.DEFAULT);
        Key key = fill(strong, ConsistencyLevel.STRONG).getFirst();
        SimMachine leader = strong.leader();

        refused(strong.script.outcome(leader, TxnRulesTest.increment(leader, strong.key)), Reason.DISK_FULL);
        Outcome taken = strong.script.outcome(
                leader, TxnRulesTest.command(leader, List.of(), new Transaction.Get(key), new Transaction.Delete(key)));

        assertThat(TxnRulesTest.committed(taken).results().getFirst().value()).hasSize(VALUE.length());
        assertThat(strong.get(key)).isEmpty();
    }

    @Test
    void aNewLeaderServesReadsAndDeletes() {
        StrongScript strong = StrongScript.singleLeader(3, 2, NodeSetup.DEFAULT);
        List<Key> written = fill(strong, ConsistencyLevel.STRONG);

        strong.takeDown(strong.leader());

        assertThat(strong.get(written.getLast())).containsExactly(VALUE);
        applied(strong.script.delete(strong.leader(), written.getLast(), ConsistencyLevel.STRONG));
    }

    /** Each value is written twice, so values that are accepted together must fit twice. */
    @ParameterizedTest(name = "single-leader write quorum {0}")
    @ValueSource(ints = {0, 2, 3})
    void aBurstDoesNotConsumeTheSpaceForDeletesAndCompaction(int write) {
        StrongScript strong = StrongScript.of(3, write, NodeSetup.DEFAULT);
        shrink(strong);
        List<Key> keys = strong.keys(MORE_THAN_FIT);

        List<AtomicReference<Outcome>> burst = keys.stream()
                .map(key -> strong.script.putAsync(strong.leader(), key, VALUE, ConsistencyLevel.STRONG))
                .toList();
        strong.script.await("the burst ends", () -> burst.stream().allMatch(put -> put.get() != null));

        assertThat(burst).noneMatch(put -> put.get() instanceof Outcome.Unknown);
        for (int i = 0; i < keys.size(); i++) {
            if (burst.get(i).get() instanceof Outcome.Applied) {
                applied(strong.script.delete(strong.leader(), keys.get(i), ConsistencyLevel.STRONG));
                strong.runForMillis(20);
            }
        }
        strong.script.await("no disk is full", () -> strong.replicas().stream().noneMatch(AllDisksFullTest::isFull));
    }

    private static void shrink(StrongScript strong) {
        for (SimMachine machine : strong.replicas()) {
            machine.disk.capacity(
                    SimCluster.DISK_BYTES - machine.disk.freeBytes() + 6 * SimCluster.SEGMENT_BYTES + INDEX_BYTES);
        }
        strong.runForMillis(1_500); // nodes check their free space once per second
    }

    /** Shrinks all disks, and writes until each one is full. Returns the keys that were acknowledged. */
    private static List<Key> fill(StrongScript strong, ConsistencyLevel level) {
        shrink(strong);
        List<Key> written = new ArrayList<>();
        int refusedInARow = 0;
        for (Key key : strong.keys(MORE_THAN_FIT)) {
            if (strong.script.put(strong.leader(), key, VALUE, level) instanceof Outcome.Applied) {
                written.add(key);
                refusedInARow = 0;
            } else if (++refusedInARow == 5) {
                return written;
            }
            strong.runForMillis(refusedInARow == 0 ? 10 : 1_000); // compaction may still find space
        }
        throw new AssertionError("the disks did not fill up");
    }

    private static boolean isFull(SimMachine machine) {
        return core(machine).store().report().log().diskFull();
    }
}
