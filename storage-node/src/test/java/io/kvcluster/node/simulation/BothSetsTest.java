package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a read gave before the new replicas are asked, a read of the new replicas gives too. */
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
     * Of the old replicas one leaves. A write reaches that one alone, for its coordinator ends, after the copies are complete. Two of three
     * old replicas are as many as must hold an answer there: only the new set's rule brings it to two of those that are asked next.
     */
    private static List<List<String>> readBeforeAndAfter(MoveFault fault) {
        MoveScript script = new MoveScript(4, 3, fault);
        script.operator.want(5, 3);
        MoveScript.Held move = script.heldWithAllCopied();
        SimMachine reads = move.stay().getFirst();
        SimMachine lacks = move.stay().getLast();

        script.cluster.world.runForMillis(2_000); // the exchanges of the copies end
        script.putThatReachesOnly(move.leaves(), move.key(), "seen");
        move.leaves().boot();
        script.cut(lacks, List.of(reads, move.leaves()));
        List<String> before = script.get(reads, move.key(), ConsistencyLevel.QUORUM);
        script.heldInReadNew(move.partition());
        script.cut(reads, List.of(move.joins()));
        return List.of(before, script.get(move.joins(), move.key(), ConsistencyLevel.QUORUM));
    }
}
