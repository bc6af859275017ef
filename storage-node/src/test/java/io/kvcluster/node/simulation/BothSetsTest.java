package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * During a move, a value that was read from the source replicas is also returned by a later read from the target
 * replicas.
 */
class BothSetsTest {
    @Test
    void aValueReadFromTheSourceReplicasIsWrittenBackToTheTargets() {
        assertThat(readBeforeAndAfter(MoveFault.NONE)).containsExactly(List.of("seen"), List.of("seen"));
    }

    @Test
    void aWriteBackToTheSourceReplicasAloneLosesTheValue() {
        assertThat(MoveFault.WRITE_BACK_TO_ONE_SET.planted.apply(
                        () -> readBeforeAndAfter(MoveFault.WRITE_BACK_TO_ONE_SET)))
                .containsExactly(List.of("seen"), List.of());
    }

    /**
     * One source replica is leaving. After the partition has been copied, a write reaches only that replica, because
     * its coordinator crashes. A write-back to two of the three source replicas satisfies the source quorum. Only the
     * additional target quorum puts the value on two of the replicas that serve the next read.
     */
    private static List<List<String>> readBeforeAndAfter(MoveFault fault) {
        MoveScript script = new MoveScript(4, 3, fault);
        script.operator.setDesired(5, 3);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        SimMachine reads = move.staying().getFirst();
        SimMachine lacks = move.staying().getLast();

        script.cluster.world.runForMillis(2_000); // lets the repair sessions of the move finish
        script.putThatReachesOnly(move.leaving(), move.key(), "seen");
        move.leaving().boot();
        script.cut(lacks, List.of(reads, move.leaving()));
        List<String> before = script.get(reads, move.key(), ConsistencyLevel.QUORUM);
        script.pauseInReadNewPhase(move.partition());
        script.cut(reads, List.of(move.joining()));
        return List.of(before, script.get(move.joining(), move.key(), ConsistencyLevel.QUORUM));
    }
}
