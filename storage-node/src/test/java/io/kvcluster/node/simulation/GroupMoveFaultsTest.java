package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two rules of moves keep a majority of the new replicas from serving without a committed write. Each script runs with and without its rule. */
@Tag("tier2")
class GroupMoveFaultsTest {
    @Test
    void aKeyPromotionAlsoFencesTheTargetReplicas() {
        assertThat(new Move(MoveFault.NONE).readsStaleAfterWriting(false)).isFalse();
        assertThat(MoveFault.FENCE_THE_OLD_SET_ONLY.planted.apply(
                        () -> new Move(MoveFault.FENCE_THE_OLD_SET_ONLY).readsStaleAfterWriting(false)))
                .isTrue();
    }

    @Test
    void theOldReplicasStayUntilTheNewOnesHaveTheLog() {
        assertThat(new Move(MoveFault.NONE).readsStaleAfterWriting(true)).isFalse();
        assertThat(new Move(MoveFault.LEAVE_A_GROUP_BEHIND).readsStaleAfterWriting(true))
                .isTrue();
    }

    /** A partition of which one replica moves to a new member. It is held after the copy. */
    private static final class Move {
        private final MoveScript script;
        private final MoveScript.PausedMove held;

        Move(MoveFault fault) {
            script = new MoveScript(3, 3, 2, 2, fault);
            script.electLeaders();
            SimMachine joining = new SimMachine(script.cluster, "node-3");
            joining.receivesMoves = true;
            script.cluster.machines.add(joining);
            script.operator.setDesired(4, 3, 2, 2);
            joining.boot();
            held = script.pauseAfterCopy();
            script.cluster.world.runForMillis(3_000);
        }

        /**
         * Cuts a majority of the new replicas off from the leader, writes at strong, lets the move continue and reads at that majority.
         *
         * @param owned whether the Raft group owns the key before the cut
         * @return whether the read missed an acknowledged write
         */
        boolean readsStaleAfterWriting(boolean owned) {
            SimMachine leader = script.leader(held.partition());
            if (owned) {
                assertThat(script.put(leader, held.key(), "old", ConsistencyLevel.STRONG))
                        .isInstanceOf(Outcome.Applied.class);
            }
            script.cluster.world.runForMillis(2_000);
            SimMachine stays = MoveScript.firstNotIn(held.staying(), List.of(leader));
            List<SimMachine> withLeader =
                    held.sources().stream().filter(machine -> machine != stays).toList();
            script.cut(stays, withLeader);
            script.cut(held.joining(), withLeader);
            boolean acknowledged =
                    script.put(leader, held.key(), "new", ConsistencyLevel.STRONG) instanceof Outcome.Applied;

            script.operator.setPaused(false);
            script.cluster.world.runForMillis(10_000);

            return script.read(stays, held.key(), ConsistencyLevel.QUORUM) instanceof Outcome.Read read
                    && acknowledged
                    && read.siblings().stream()
                            .noneMatch(found -> new String(found.value(), StandardCharsets.UTF_8).equals("new"));
        }
    }
}
