package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import org.junit.jupiter.api.Test;

/**
 * A Raft group promotes a key that has no value, and releases it again. If a store that was absent later delivers the
 * promotion's record, that record must not replace a newer write.
 */
class StalePromotionRecordTest {
    static final String VALUE = "the value after the stale record arrived";

    private static final int PARTITION = 0;

    private final MoveScript script =
            new MoveScript(3, 3, 2, 2, new SimPlan.RepairPlan(200, 1_000, 3 * 3_600_000, 100), MoveFault.NONE);
    private final SimMachine machine = script.cluster.machines.getFirst();
    private final ReplicaProbe replica = new ReplicaProbe(script, machine, PARTITION);
    private final Key key = script.keyOf(PARTITION);

    @Test
    void thePromotionOfAnAbsentKeyDoesNotReplaceALaterWrite() {
        script.electLeaders();
        assertThat(script.putIfVersion(machine, key, "never written", 42)).isInstanceOf(Outcome.NotApplied.class);
        script.await("the takeover is applied", () -> replica.record(key).ownership() == KeyOwnership.OWNED);
        KeyRecord takeover = replica.record(key);
        script.cluster.machines.forEach(each -> script.awaitStored(each, key, false));

        assertLaterWriteSurvives(script.othersThan(script.leader(PARTITION)).getFirst(), takeover);
        assertThat(takeover.greatestHlc())
                .as("the timestamp that orders the takeover against later writes")
                .isPositive();
    }

    /** Stores of earlier releases may still hold such a record. */
    @Test
    void aPromotionWithoutATimestampDoesNotReplaceALaterWrite() {
        assertLaterWriteSurvives(machine, KeyRecord.EMPTY.withOwnership(KeyOwnership.OWNED));
    }

    /** The leader also coordinates the later write, whose context therefore covers the Raft record. */
    @Test
    void aResurrectedRaftRecordDoesNotReplaceALaterWrite() {
        script.electLeaders();
        SimMachine leader = script.leader(PARTITION);
        SimMachine follower = script.othersThan(leader).getFirst();
        ReplicaProbe damaged = new ReplicaProbe(script, follower, PARTITION);
        script.put(leader, key, "deleted", ConsistencyLevel.STRONG);
        script.await("the write is stored", () -> damaged.record(key).ownership() == KeyOwnership.OWNED);
        KeyRecord resurrected = damaged.record(key);
        script.delete(leader, key, ConsistencyLevel.STRONG);
        script.cluster.machines.forEach(each -> script.awaitStored(each, key, false));
        assertThat(script.put(leader, key, "later", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);

        // The state after the loss of the log segment with the delete and the later write.
        script.cut(follower, script.othersThan(follower));
        script.markSuspect(follower, PARTITION);
        damaged.merge(key, resurrected);
        assertThat(damaged.record(key)).isEqualTo(resurrected);
        script.heal();
        script.await("the replica is repaired", () -> !damaged.core().store().isSuspect(PARTITION));

        for (SimMachine each : script.cluster.machines) {
            assertThat(script.get(each, key, ConsistencyLevel.QUORUM)).as(VALUE).containsExactly("later");
            assertThat(script.get(each, key, ConsistencyLevel.LOCAL)).containsExactly("later");
        }
        assertThat(script.put(follower, key, "last", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);
    }

    private void assertLaterWriteSurvives(SimMachine coordinator, KeyRecord takeover) {
        assertThat(script.put(coordinator, key, "later", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);

        replica.merge(key, takeover);

        assertThat(script.get(machine, key, ConsistencyLevel.LOCAL)).as(VALUE).containsExactly("later");
    }
}
