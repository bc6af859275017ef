package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.consensus.GroupSettings;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** With a long election timeout, the failure detector marks a silent leader as down before its followers replace it. */
class SilentLeaderTest {
    @Test
    void aWriteWaitsForTheNextLeader() {
        StrongScript strong =
                StrongScript.of(3, 0, NodeSetup.DEFAULT.with(GroupSettings.DEFAULT.withElectionTimeout(3_000)));
        strong.put(strong.key, "old");
        SimMachine leader = strong.leader();
        SimMachine follower = strong.followers().getLast();
        strong.script.cut(leader, strong.followers());
        String store = StrongScript.core(leader).store().identity().storeIdText();
        strong.script.await(
                "the leader is down", () -> !StrongScript.core(follower).peers().isUp(store));

        AtomicReference<Outcome> put = strong.script.putAsync(follower, strong.key, "new", ConsistencyLevel.STRONG);

        strong.script.await("the write ends", () -> put.get() != null);
        assertThat(put.get()).isInstanceOf(Outcome.Applied.class);
    }
}
