package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** A key is promoted while one replica still lacks a leaderless write. That write must take effect exactly once. */
class WriteDuringPromotionTest {
    private static final long MILLIS = 1_000_000;

    /**
     * The coordinator of the third write is unaware of the first, and so are the replicas that the promotion reads. The
     * key's context therefore no longer covers the first write.
     */
    @Test
    void aWriteThatWasReplacedTwiceDoesNotComeBack() {
        MoveScript script = new MoveScript(5, 5, 3, 3, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leads = script.leader(0);
        List<SimMachine> others = script.othersThan(leads);
        SimMachine writes = others.get(0);
        SimMachine replaces = others.get(1);
        SimMachine knowsLittle = others.get(2);

        script.cut(knowsLittle, script.othersThan(knowsLittle));
        AtomicReference<Outcome> first = script.putAsync(writes, key, "first", ConsistencyLevel.ALL);
        script.othersThan(knowsLittle).forEach(each -> script.awaitStored(each, key, true));
        applied(script.put(replaces, key, "second", ConsistencyLevel.QUORUM));
        for (SimMachine each : List.of(leads, others.get(3))) {
            script.cluster.network.heal(knowsLittle.name, each.name);
        }
        script.await(
                "it is linked again",
                () -> script.put(knowsLittle, key, "third", ConsistencyLevel.QUORUM) instanceof Outcome.Applied);
        script.cut(writes, script.othersThan(writes));
        script.cut(replaces, script.othersThan(replaces));
        applied(script.put(leads, key, "fourth", ConsistencyLevel.STRONG));
        script.heal();
        script.await("the first write ends", () -> first.get() != null);

        applied(first.get());
        assertThat(script.get(leads, key, ConsistencyLevel.STRONG)).containsExactly("fourth");
    }

    /** The write has a definite outcome, because no later write can have replaced it. */
    @Test
    void aResentWriteIsAppliedByTheLeaderIfTheKeyHasNoLaterVersion() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        Key key = script.keyOf(0);
        SimMachine leader = script.leader(0);
        SimMachine coordinator = script.othersThan(leader).getFirst();
        List<SimMachine> others = script.othersThan(coordinator);
        assertThat(script.put(coordinator, key, "old", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);

        // The version query completes after 50 ms. The write is lost in flight, and is sent again after the key
        // promotion.
        others.forEach(other -> script.cluster.network.slow(coordinator.name, other.name, 50 * MILLIS));
        AtomicReference<Outcome> outcome = script.putAsync(coordinator, key, "new", ConsistencyLevel.QUORUM);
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

    private static void applied(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
    }
}
