package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only a leader can make an incomplete replica complete, so the replica must start its Raft group on members where it is inactive. */
class IncompleteReplicaWakesGroupTest {
    static final String COMPLETE = "the replica is complete";

    private static final int PARTITION = 0;

    @Test
    void theReplicaBecomesCompleteWithoutAnyClientRequest() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        SimMachine machine = script.cluster.machines.getFirst();
        ReplicaProbe replica = new ReplicaProbe(script, machine, PARTITION);
        List<SimMachine> others = script.othersThan(machine);
        Key key = script.keyOf(PARTITION);
        script.cluster.world.runForMillis(1_000);

        // The request starts the group on this machine only. The restart discards its undelivered messages.
        script.cut(machine, others);
        assertThat(script.put(machine, key, "refused", ConsistencyLevel.STRONG)).isNotInstanceOf(Outcome.Applied.class);
        script.discardReplica(machine, PARTITION);
        script.await("the replica is incomplete", () -> replica.core().groups().isIncomplete(PARTITION));
        script.cluster.world.runForMillis(10_000);
        replica.restart();
        script.await("it is still incomplete", () -> replica.core().groups().isIncomplete(PARTITION));
        script.heal();

        assertThatCode(() ->
                        script.await(COMPLETE, () -> !replica.core().groups().isIncomplete(PARTITION)))
                .as(COMPLETE)
                .doesNotThrowAnyException();
        assertThat(replica.core().groups().knownLeader(PARTITION)).isNotNull();
    }
}
