package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import org.junit.jupiter.api.Test;

/** One disk is damaged twice: a replica is suspect, and it has an unreadable record that exists on no other replica. */
class SuspectReplicaDamageSimTest {
    /**
     * The unreadable record must not block the replica's repair. Afterwards it is discarded like any other irreparable
     * record.
     */
    @Test
    void repairsTheReplicaAndThenDiscardsTheUnreadableRecord() {
        SimPlan.RepairPlan eager = new SimPlan.RepairPlan(200, 1_000, 3 * 3_600_000, 100);
        MoveScript script = new MoveScript(3, 3, 2, 2, eager, MoveFault.NONE);
        SimMachine damaged = script.cluster.machines.getFirst();
        SimMachine other = script.cluster.machines.getLast();
        int partition = 0;
        Key key = script.keyOf(partition);
        script.putThatReachesOnly(damaged, key, "damaged");
        script.cut(damaged, script.othersThan(damaged));
        damaged.boot();
        script.await("the node has restarted", () -> script.ring().equals(damaged.ring()));
        script.damage(damaged, "damaged");
        script.markSuspect(damaged, partition);

        script.heal();

        script.awaitSettled();
        script.awaitStored(damaged, key, false);
        assertThat(script.get(other, key, ConsistencyLevel.ALL)).isEmpty();
    }
}
