package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.version.KeyRecord;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Anti-entropy repair finishes, and keeps the data, when no other healthy replica can help. */
class RepairLivenessTest {
    private static final SimPlan.RepairPlan EAGER = new SimPlan.RepairPlan(200, 1_000, 3 * 3_600_000, 100);

    /**
     * The watermark of a single replica rises without repair sessions. It exceeds the range of the first session if the
     * joining replica has old Raft entries that it has not applied yet.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 25, 50, 75})
    void theOnlyReplicaKeepsItsDataWhenItsPartitionMoves(int repairTickPhaseMillis) {
        NodeSetup keepsEntries = NodeSetup.DEFAULT.with(GroupSettings.DEFAULT);
        MoveScript script = new MoveScript(1, 1, 1, 1, EAGER, MoveFault.NONE, keepsEntries);
        SimMachine first = script.cluster.machines.getFirst();
        List<Key> keys = IntStream.range(0, SimCluster.PARTITIONS)
                .mapToObj(script::keyOf)
                .toList();
        for (Key key : keys) {
            assertThat(script.put(first, key, "kept", ConsistencyLevel.STRONG)).isInstanceOf(Outcome.Applied.class);
        }
        script.cluster.world.runForMillis(2_000);

        script.cluster.world.runForMillis(repairTickPhaseMillis);
        SimMachine second = new SimMachine(script.cluster, "node-1");
        second.receivesMoves = true;
        script.cluster.machines.add(second);
        script.operator.setDesired(2, 1);
        second.boot();
        script.pauseInCopyPhase();
        script.cluster.world.runForMillis(2_000);
        assertThat(first.emptied).as("the only replica discarded its data").isFalse();
        script.operator.setPaused(false);
        script.awaitSettled();

        for (Key key : keys) {
            assertThat(script.get(first, key, ConsistencyLevel.QUORUM)).containsExactly("kept");
        }
    }

    /** A Raft follower that needs a state transfer would block its group's writes for that time. */
    @ParameterizedTest
    @CsvSource({"0,0", "0,1", "1,0", "1,1", "2,0", "2,1"})
    void aPeerThatExitsDuringASessionDoesNotDelayTheNextOne(int exiting, int initiator) {
        WatchScript cluster = new WatchScript();
        KeyRecord record = cluster.record("missed");
        SimMachine exits = cluster.replicas.get(exiting);
        List<SimMachine> remaining = cluster.otherReplicas(exits);
        MessageGate gate = new MessageGate(cluster.script);
        gate.hold(sent -> sent.from().equals(exits.name) && sent.message().hasExchangeDone());
        cluster.script.triggerRepair(exits, WatchScript.PARTITION);
        gate.awaitHeld(_ -> true);
        cluster.store(cluster.key, record, List.of(remaining.getFirst()));
        exits.kill();
        cluster.runForMillis(50);

        cluster.script.triggerRepair(remaining.get(initiator), WatchScript.PARTITION);
        cluster.runForMillis(400); // less than the timeout of a repair request

        assertThat(cluster.replica(remaining.getLast()).record(cluster.key).digest())
                .isEqualTo(record.digest());
    }

    @Test
    void aSuspectReplicaRecoversAlthoughItsOnlyPeerHasADamagedRecord() {
        MoveScript script = new MoveScript(2, 2, 2, 2, EAGER, MoveFault.NONE);
        SimMachine damaged = script.cluster.machines.getFirst();
        SimMachine emptied = script.cluster.machines.getLast();
        List<Key> keys = IntStream.range(0, 100)
                .mapToObj(i -> Key.of("key-" + i))
                .filter(key -> script.ring().partitionOf(key.bytes()) == 0)
                .toList();
        script.put(damaged, keys.getFirst(), "destroyed", ConsistencyLevel.ALL);
        script.put(damaged, keys.getLast(), "intact", ConsistencyLevel.ALL);
        script.damage(damaged, "destroyed");
        emptied.lostData = true;

        script.discardReplica(emptied, 0);

        script.awaitSettled();
        assertThat(script.get(emptied, keys.getLast(), ConsistencyLevel.ALL)).containsExactly("intact");
        script.awaitStored(damaged, keys.getFirst(), false);
    }
}
