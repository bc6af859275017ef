package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Copying a partition may take hours, so key promotion must work during the copy. */
class TakeOverWhileMovingTest {
    /**
     * Both target replicas must be fenced. The joining one cannot complete its copy, because it is cut off from one of
     * the two source replicas.
     */
    @Test
    void aKeyIsTakenOverBeforeTheCopiesAreComplete() {
        MoveScript script = new MoveScript(4, 2, MoveFault.NONE);
        script.electLeaders();
        script.operator.want(5, 2);
        MoveScript.Held move = script.heldWithAllCopied();
        SimMachine leads = script.leader(move.partition());
        SimMachine joins = move.joins();
        script.cut(joins, List.of(MoveScript.in(move.old(), List.of(leads))));
        script.empty(joins, move.partition());

        assertThat(script.put(leads, move.key(), "new", ConsistencyLevel.STRONG))
                .isInstanceOf(Outcome.Applied.class);
        assertThat(Objects.requireNonNull(joins.core()).store().isSuspect(move.partition()))
                .as("its copy is not complete")
                .isTrue();
        assertThat(script.get(leads, move.key(), ConsistencyLevel.STRONG)).containsExactly("new");
    }
}
