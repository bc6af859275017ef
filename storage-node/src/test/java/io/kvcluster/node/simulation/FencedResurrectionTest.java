package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Disk damage can destroy a tombstone and expose the value that it deleted. Repair must remove that value, even if an
 * interrupted key promotion has left a fence on the key.
 */
class FencedResurrectionTest {
    static final String VALUES = "the values after the repair";

    private static final int PARTITION = 0;

    private final MoveScript script =
            new MoveScript(3, 3, 2, 2, new SimPlan.RepairPlan(200, 1_000, 3 * 3_600_000, 100), MoveFault.NONE);
    private final SimMachine damaged = script.cluster.machines.getFirst();
    private final List<SimMachine> healthy = script.othersThan(damaged);
    private final Key key = script.keyOf(PARTITION);

    @Test
    void theValueStaysDeletedIfTheDamagedReplicaIsFenced() {
        exposeDeletedValue(List.of(damaged));

        assertThat(valuesAfterRepair()).as(VALUES).isEmpty();
    }

    @Test
    void theValueStaysDeletedIfTheHealthyReplicasAreFenced() {
        exposeDeletedValue(healthy);

        assertThat(valuesAfterRepair()).isEmpty();
    }

    @Test
    void theDamagedReplicaTakesOverAFenceWhenItRemovesTheValue() {
        exposeDeletedValue(healthy);
        awaitRepair();

        assertThat(probe(damaged).record(key).ownership()).isEqualTo(KeyOwnership.FENCED);
    }

    /** Leaves the damaged replica suspect, with a value whose tombstone every replica has collected. */
    private void exposeDeletedValue(List<SimMachine> fenced) {
        assertThat(script.put(damaged, key, "deleted", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);
        KeyRecord value = probe(damaged).record(key);
        assertThat(script.delete(damaged, key, ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);
        script.cluster.machines.forEach(machine -> script.awaitStored(machine, key, false));

        script.cut(damaged, healthy);
        fenced.forEach(machine -> probe(machine).fence(key));
        script.markSuspect(damaged, PARTITION);
        probe(damaged).merge(key, value);
        assertThat(probe(damaged).record(key).meta().siblings())
                .isEqualTo(value.meta().siblings());
    }

    private List<String> valuesAfterRepair() {
        awaitRepair();
        return script.get(damaged, key, ConsistencyLevel.LOCAL);
    }

    private void awaitRepair() {
        script.heal();
        script.triggerRepair(damaged, PARTITION);
        script.await(
                "the replica is repaired", () -> !probe(damaged).core().store().isSuspect(PARTITION));
    }

    private ReplicaProbe probe(SimMachine machine) {
        return new ReplicaProbe(script, machine, PARTITION);
    }
}
