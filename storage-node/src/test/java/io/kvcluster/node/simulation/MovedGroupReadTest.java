package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.proto.ring.MovePhase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads switch to the new replicas of a partition only when those replicas know which keys the Raft group has written. */
class MovedGroupReadTest {
    private final MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
    private final Key key = script.keyOf(0);

    @Test
    void aReadDoesNotMissAWriteThatOnlyTheLogOfOneSurvivorHolds() {
        script.electLeaders();
        SimMachine leader = script.leader(0);
        SimMachine informed = script.othersThan(leader).getFirst();
        SimMachine ignorant = script.othersThan(leader).getLast();
        script.cut(ignorant, List.of(leader, informed));
        script.cluster.world.runForMillis(100);
        assertThat(script.put(leader, key, "committed", ConsistencyLevel.STRONG))
                .isInstanceOf(Outcome.Applied.class);

        // The follower never learns of the commit, and the two survivors cannot elect a leader. The replacement reaches
        // both.
        script.cut(leader, List.of(informed));
        script.cluster.replacesMembers = true;
        leader.loseDisk();
        script.cluster.network.heal(leader.name, informed.name);
        script.cluster.network.heal(leader.name, ignorant.name);
        leader.boot();
        script.await("the partition moves", () -> script.ring().moves(0));

        script.cluster.world.runForMillis(5_000);

        if (script.read(ignorant, key, ConsistencyLevel.STRONG) instanceof Outcome.Read read) {
            assertThat(read.siblings()).as("an acknowledged write").hasSize(1);
        }
        assertThat(script.ring().move(0).getPhase()).isEqualTo(MovePhase.COPY);

        script.heal();
        script.awaitSettled();
        assertThat(script.get(ignorant, key, ConsistencyLevel.STRONG)).containsExactly("committed");
    }
}
