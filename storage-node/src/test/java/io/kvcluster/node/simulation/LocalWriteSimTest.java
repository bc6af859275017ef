package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import org.junit.jupiter.api.Test;

/**
 * A write acknowledged at level local may exist on only one disk. No move may lose it, so a store drains a replica
 * before dropping it.
 */
class LocalWriteSimTest {
    @Test
    void aLocalWriteOnALeavingStoreSurvivesTheMove() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();

        assertThat(script.putThatReachesOnly(move.leaving(), move.key(), "mine", ConsistencyLevel.LOCAL))
                .isInstanceOf(Outcome.Applied.class);
        move.leaving().boot();
        script.operator.setPaused(false);

        script.awaitSettled();
        script.awaitStored(move.leaving(), move.key(), false);
        assertThat(script.get(move.targets().getFirst(), move.key(), ConsistencyLevel.ALL))
                .containsExactly("mine");
    }

    /** A joining store accepts local writes from the moment it serves reads. The move is then rolled back. */
    @Test
    void aLocalWriteOnAJoiningStoreSurvivesARollback() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseNextMove();
        script.pauseInReadNewPhase(move.partition());

        assertThat(script.putThatReachesOnly(move.joining(), move.key(), "mine", ConsistencyLevel.LOCAL))
                .isInstanceOf(Outcome.Applied.class);
        move.joining().boot();
        script.operator.setDesired(3, 2);
        script.operator.setPaused(false);

        script.await("the machine is drained", () -> move.joining().removed);
        script.awaitSettled();
        assertThat(script.machines(script.ring().replicas(move.partition())))
                .containsExactlyInAnyOrderElementsOf(move.sources());
        assertThat(script.get(move.sources().getFirst(), move.key(), ConsistencyLevel.ALL))
                .containsExactly("mine");
    }

    @Test
    void aLocalWriteOnARemainingStoreSurvivesTheMove() {
        MoveScript script = new MoveScript(3, 2, MoveFault.NONE);
        script.operator.setDesired(4, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        SimMachine stays = move.staying().getFirst();

        assertThat(script.putThatReachesOnly(stays, move.key(), "mine", ConsistencyLevel.LOCAL))
                .isInstanceOf(Outcome.Applied.class);
        stays.boot();
        script.operator.setPaused(false);

        script.awaitSettled();
        assertThat(script.get(stays, move.key(), ConsistencyLevel.LOCAL)).containsExactly("mine");
    }
}
