package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.version.KeyOwnership;
import org.junit.jupiter.api.Test;

/** A leader that fails during a promotion leaves a fence on a replica that is now a follower. */
class AbandonedFenceTest {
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
