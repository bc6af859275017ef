package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write responds after its quorum, but stays in memory until the remaining replica responds too. */
class SilentReplicaMemoryTest {
    private final MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);

    @Test
    void writesForASilentReplicaTakeBoundedMemoryAndReachItLater() {
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine coordinator = script.leader(0);
        SimMachine silent = script.othersThan(coordinator).getFirst();
        MemoryBudget memory = StrongScript.core(coordinator).memory();
        MemoryAccount output = memory.account(MemoryUse.PEER_OUTPUT);
        // Other links have filled the account.
        output.charge(output.max());
        script.cut(coordinator, List.of(silent));
        String padding = "v".repeat(10_000);

        for (int i = 0; i < 40; i++) {
            assertThat(script.put(coordinator, key, i + padding, ConsistencyLevel.EVENTUAL))
                    .as("write " + i)
                    .isInstanceOf(Outcome.Applied.class);
            assertThat(output.used()).isLessThan(output.max() + (400 << 10));
        }

        assertThat(output.refusals()).isPositive();
        script.heal();
        script.await(
                "the replica catches up",
                () -> script.get(silent, key, ConsistencyLevel.LOCAL).equals(List.of(39 + padding)));
        script.await("the memory is returned", () -> output.used() == output.max());
    }
}
