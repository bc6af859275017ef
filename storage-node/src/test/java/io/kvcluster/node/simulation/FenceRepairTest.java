package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.PARTITION;
import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.version.KeyOwnership;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases in which repair copies a fence. */
class FenceRepairTest {
    /** A replica that loses a fence and the key's Raft entry must not form a leaderless quorum with one that never had them. */
    @ParameterizedTest(name = "the key existed before: {0}")
    @ValueSource(booleans = {false, true})
    void repairRestoresTheFence(boolean existed) {
        StrongScript strong = StrongScript.of(3, 0, NodeSetup.DEFAULT);
        MoveScript script = strong.script;
        SimMachine damaged = strong.leader();
        SimMachine holder = strong.followers().getFirst();
        SimMachine unfenced = strong.followers().getLast();
        if (existed) {
            applied(script.put(damaged, strong.key, "old", ConsistencyLevel.ALL));
        }
        strong.takeDown(unfenced);
        strong.put(strong.key, "committed");
        // The holder does not learn of the commit, and cannot win an election without the unfenced replica.
        script.cut(holder, List.of(damaged, unfenced));
        damaged.lostData = true;
        script.discardReplica(damaged, PARTITION);
        strong.runForMillis(1_000);
        script.cluster.network.heal(damaged.name, holder.name);
        unfenced.bringOnline();
        script.await("the replica is repaired", () -> !core(damaged).store().isSuspect(PARTITION));
        strong.runForMillis(1_000);

        assertThat(script.read(unfenced, strong.key, ConsistencyLevel.QUORUM)).isInstanceOf(Outcome.NotApplied.class);
        assertThat(script.delete(unfenced, strong.key, ConsistencyLevel.QUORUM)).isInstanceOf(Outcome.NotApplied.class);

        script.heal();
        assertThat(script.get(unfenced, strong.key, ConsistencyLevel.QUORUM)).containsExactly("committed");
        applied(script.put(unfenced, strong.key, "next", ConsistencyLevel.QUORUM));
    }

    /** A leader that fails during a promotion leaves such a fence. */
    @Test
    void aSingleLeaderResolvesTheFenceOfAnAbsentKey() {
        StrongScript strong = StrongScript.singleLeader(3, 2, NodeSetup.DEFAULT);
        SimMachine follower = strong.followers().getFirst();
        ReplicaProbe probe = new ReplicaProbe(strong.script, follower, PARTITION);
        probe.fence(strong.key);

        strong.script.triggerRepair(follower, PARTITION);
        strong.runForMillis(5_000);

        assertThat(probe.record(strong.key).ownership()).isNotEqualTo(KeyOwnership.FENCED);
        assertThat(strong.get(strong.key)).isEmpty();
    }
}
