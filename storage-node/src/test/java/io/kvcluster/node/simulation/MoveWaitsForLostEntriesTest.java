package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.proto.ring.MovePhase;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** A replica whose Raft log was destroyed is no evidence that a partition has no entries to carry over to its new replicas. */
class MoveWaitsForLostEntriesTest {
    static final String STILL_MOVES = "the partition still moves";

    private static final long MILLIS = 1_000_000;

    /** Of the three old replicas, one never received the entry, one loses it, and the one that leaves is down. */
    @Test
    void aPartitionDoesNotLeaveTheOnlyReplicaWithACommittedEntry() {
        MoveScript script = new MoveScript(4, 3, 2, 2, MoveFault.NONE);
        script.operator.setDesired(5, 3, 2, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        int partition = move.partition();
        Key key = move.key();
        SimMachine keeps = move.leaving();
        SimMachine loses = move.staying().getFirst();
        SimMachine misses = move.staying().getLast();
        List<SimMachine> writers = List.of(keeps, loses);

        // The joining replica is slow enough to be fenced without receiving the entry.
        script.cut(misses, script.othersThan(misses));
        script.cluster.world.runForMillis(5_000);
        writers.forEach(writer -> script.cluster.network.slow(writer.name, move.joining().name, 40 * MILLIS));
        AtomicReference<Outcome> write = script.putAsync(keeps, key, "acknowledged", ConsistencyLevel.STRONG);
        script.await("the write ends", () -> write.get() != null);
        assertThat(write.get()).isInstanceOf(Outcome.Applied.class);
        keeps.takeOffline();
        new ReplicaProbe(script, loses, partition).restart();
        script.discardReplica(loses, partition);
        script.heal();

        script.operator.setPaused(false);
        script.cluster.world.runForMillis(20_000);
        assertThat(script.ring().moves(partition)).as(STILL_MOVES).isTrue();
        assertThat(script.ring().move(partition).getPhase()).isEqualTo(MovePhase.READ_NEW);

        keeps.bringOnline();
        script.awaitSettled();
        assertThat(script.get(misses, key, ConsistencyLevel.STRONG)).containsExactly("acknowledged");
    }
}
