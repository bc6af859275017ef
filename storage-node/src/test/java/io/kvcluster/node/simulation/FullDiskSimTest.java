package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext.Condition;
import io.kvcluster.node.command.RequestContexts;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * One replica of a Raft group has a full disk. Leadership moves to another replica, so that writes succeed while two of
 * three disks have space.
 */
class FullDiskSimTest {
    private static final int PARTITION = 3;
    private static final int WRITES = 60;

    @Test
    void aGroupWhoseLeadersDiskIsFullIsLedByAnotherReplica() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.awaitSettled();
        Key key = script.keyOf(PARTITION);
        SimMachine client = script.cluster.machines.getFirst();
        assertThat(script.put(client, key, "first", ConsistencyLevel.STRONG)).isInstanceOf(Outcome.Applied.class);
        SimMachine full = script.leader(PARTITION);
        full.setDiskFull(true);

        int applied = 0;
        for (int i = 0; i < WRITES; i++) {
            Outcome outcome = script.put(client, key, "v".repeat(100) + i, ConsistencyLevel.STRONG);
            applied = outcome instanceof Outcome.Applied ? applied + 1 : 0;
            script.cluster.world.runForMillis(100);
        }
        assertThat(applied).as("consecutive successful writes at the end").isGreaterThan(WRITES / 3);
        assertThat(script.leader(PARTITION)).isNotSameAs(full);

        full.setDiskFull(false);
        script.awaitSettled();
        assertThat(script.get(full, key, ConsistencyLevel.STRONG)).containsExactly("v".repeat(100) + (WRITES - 1));
    }

    /**
     * A write has reached only the leader's disk when the key is promoted. It must be ordered before the promotion or
     * never take effect.
     */
    @Test
    void aLeaderWithoutSpaceForAFenceIncludesItsOwnRecordInThePromotion() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.awaitSettled();
        Key elects = script.keyOf(PARTITION);
        script.put(script.cluster.machines.getFirst(), elects, "a leader", ConsistencyLevel.STRONG);
        SimMachine leads = script.leader(PARTITION);
        Key key = IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("other-" + i))
                .filter(other -> script.ring().partitionOf(other.bytes()) == PARTITION)
                .findFirst()
                .orElseThrow();

        String value = "large".repeat(SimCluster.SEGMENT_BYTES / 8);
        script.othersThan(leads).forEach(other -> fillUp(script, other, value));
        Outcome[] written = new Outcome[1];
        leads.submit(put(leads, key, value, ConsistencyLevel.QUORUM), outcome -> written[0] = outcome);
        script.awaitStored(leads, key, true);
        script.await(
                "the leader knows of the full disks",
                () -> script.othersThan(leads).stream()
                        .allMatch(other -> StrongScript.core(leads)
                                .peers()
                                .isDiskFull(StrongScript.core(other)
                                        .store()
                                        .identity()
                                        .storeIdText())));
        // A promotion starts only while the leader has space, so its disk fills while it waits for the other fences.
        script.othersThan(leads).forEach(SimMachine::pause);
        Outcome[] compared = new Outcome[1];
        leads.submit(
                new Command.Delete(
                        key,
                        new byte[0],
                        RequestContexts.of(ConsistencyLevel.STRONG, leads.clock.nanos() + 2_000_000_000L)
                                .withCondition(new Condition.IfVersion(0))),
                outcome -> compared[0] = outcome);
        script.cluster.world.runForMillis(5);
        fillUp(script, leads, value);
        script.othersThan(leads).forEach(SimMachine::resume);
        script.cluster.world.runForMillis(5);
        script.othersThan(leads).forEach(other -> other.setDiskFull(false));
        script.await("both answers", () -> written[0] != null && compared[0] != null);

        assertThat(written[0]).isInstanceOf(Outcome.Applied.class);
        assertThat(compared[0])
                .isInstanceOfSatisfying(
                        Outcome.NotApplied.class,
                        not -> assertThat(not.reason()).isEqualTo(Reason.VERSION_MISMATCH));
        assertThat(script.get(leads, key, ConsistencyLevel.STRONG)).containsExactly(value);
    }

    /** Writes until the node refuses, because the active segments of a full disk still have space for a few records. */
    private static void fillUp(MoveScript script, SimMachine machine, String value) {
        machine.setDiskFull(true);
        Key filler = script.keyOf(PARTITION + 1);
        while (script.put(machine, filler, value, ConsistencyLevel.LOCAL) instanceof Outcome.Applied) {
            script.cluster.world.runForMillis(1);
        }
    }

    private static Command put(SimMachine at, Key key, String value, ConsistencyLevel level) {
        return new Command.Put(
                key,
                value.getBytes(StandardCharsets.UTF_8),
                new byte[0],
                0,
                RequestContexts.of(level, at.clock.nanos() + 2_000_000_000L));
    }
}
