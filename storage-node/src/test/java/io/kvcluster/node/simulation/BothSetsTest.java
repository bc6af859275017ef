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
    void whatAReadOfTheOldReplicasGaveIsHeldByTheNewOnes() {
        assertThat(readBeforeAndAfter(MoveFault.NONE)).containsExactly(List.of("seen"), List.of("seen"));
    }

    @Test
    void heldByTheOldOnesAloneItIsLost() {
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
        script.operator.want(5, 3);
        MoveScript.Held move = script.heldWithAllCopied();
        SimMachine reads = move.stay().getFirst();
        SimMachine lacks = move.stay().getLast();

        script.cluster.world.runForMillis(2_000); // lets the repair sessions of the move finish
        script.putThatReachesOnly(move.leaves(), move.key(), "seen");
        move.leaves().boot();
        script.cut(lacks, List.of(reads, move.leaves()));
        List<String> before = script.get(reads, move.key(), ConsistencyLevel.QUORUM);
        script.heldInReadNew(move.partition());
        script.cut(reads, List.of(move.joins()));
        return List.of(before, script.get(move.joins(), move.key(), ConsistencyLevel.QUORUM));
    }
}
