package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Copying a partition may take hours, so key promotion must work during the copy. */
class PromotionWhileMovingTest {
    /**
     * Both target replicas must be fenced. The joining one cannot complete its copy, because it is cut off from one of
     * the two source replicas.
     */
    @Test
    void aKeyIsPromotedBeforeTheCopiesAreComplete() {
        MoveScript script = new MoveScript(4, 2, MoveFault.NONE);
        script.electLeaders();
        script.operator.setDesired(5, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        SimMachine leads = script.leader(move.partition());
        SimMachine joins = move.joining();
        script.cut(joins, List.of(MoveScript.firstNotIn(move.sources(), List.of(leads))));
        script.discardReplica(joins, move.partition());

        assertThat(script.put(leads, move.key(), "new", ConsistencyLevel.STRONG))
                .isInstanceOf(Outcome.Applied.class);
        assertThat(Objects.requireNonNull(joins.core()).store().isSuspect(move.partition()))
                .as("its copy is not complete")
                .isTrue();
        assertThat(script.get(leads, move.key(), ConsistencyLevel.STRONG)).containsExactly("new");
    }
}
