package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** A quorum write that a takeover missed has a definite outcome if no later write can have replaced it. */
class WriteDuringTakeoverTest {
    private static final long MILLIS = 1_000_000;

    @Test
    void aResentWriteIsAppliedByTheLeaderIfTheKeyHasNoLaterVersion() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leader = script.leader(0);
        SimMachine coordinator = script.othersThan(leader).getFirst();
        List<SimMachine> others = script.othersThan(coordinator);
        assertThat(script.put(coordinator, key, "old", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);

        // The version query completes after 50 ms. The write is lost in flight, and is sent again after the takeover.
        others.forEach(other -> script.cluster.network.slow(coordinator.name, other.name, 50 * MILLIS));
        AtomicReference<Outcome> outcome = script.begin(coordinator, key, "new", ConsistencyLevel.QUORUM);
        script.cluster.world.runForMillis(75);
        script.cut(coordinator, others);
        others.forEach(other -> script.cluster.network.breakLinks(coordinator.name, other.name));
        assertThat(script.get(coordinator, key, ConsistencyLevel.LOCAL)).containsExactly("new");
        assertThat(script.putIfVersion(leader, key, "refused", 1)).isInstanceOf(Outcome.NotApplied.class);
        assertThat(script.get(leader, key, ConsistencyLevel.STRONG)).containsExactly("old");
        script.heal();

        script.await("the write ends", () -> outcome.get() != null);
        assertThat(outcome.get()).isInstanceOf(Outcome.Applied.class);
        assertThat(script.get(leader, key, ConsistencyLevel.STRONG)).containsExactly("new");
    }
}
