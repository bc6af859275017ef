package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.PARTITION;
import static io.kvcluster.node.simulation.StrongScript.applied;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.version.KeyOwnership;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write that waits for the promotion of an absent key becomes the key's first Raft entry. */
class PromotionOfAbsentKeyTest {

    private final StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
    private final MoveScript script = strong.script;
    private final SimMachine leader = strong.leader();
    private final Key key = strong.keys(1).getFirst();

    @Test
    void theFirstWriteNeedsOneEntryAndCountsAsAPromotion() {
        long entries = storedEntries();
        long promoted = StrongScript.core(leader).groups().report().keysPromoted();

        strong.put(key, "first");

        assertThat(storedEntries()).isEqualTo(entries + 1);
        assertThat(StrongScript.core(leader).groups().report().keysPromoted()).isEqualTo(promoted + 1);
        assertThat(script.get(strong.followers().getFirst(), key, ConsistencyLevel.QUORUM))
                .containsExactly("first");
    }

    @Test
    void onlyOneOfTwoConcurrentCreationsSucceeds() {
        List<Outcome> outcomes = new ArrayList<>();
        leader.submit(MoveScript.conditionalPut(leader, key, "first", 0), outcomes::add);
        leader.submit(MoveScript.conditionalPut(leader, key, "second", 0), outcomes::add);
        script.await("both writes end", () -> outcomes.size() == 2);

        assertThat(outcomes).filteredOn(Outcome.Applied.class::isInstance).hasSize(1);
        assertThat(strong.get(key)).containsExactly("first");
    }

    @Test
    void aFailedConditionWritesNothingAndLeavesNoFence() {
        assertThat(script.putIfVersion(leader, key, "refused", 1)).isInstanceOf(Outcome.NotApplied.class);

        storedEntries();
        assertThat(new ReplicaProbe(script, leader, PARTITION).record(key).ownership())
                .isEqualTo(KeyOwnership.OWNED);
        assertThat(strong.get(key)).isEmpty();
    }

    /** The leader's own replica lacks the key, but the merge does not. */
    @Test
    void aCreationFailsIfOnlyTheFollowersHaveTheKey() {
        List<SimMachine> followers = strong.followers();
        followers.forEach(follower -> script.cluster.network.partitionOneWay(follower.name, leader.name));
        applied(script.put(followers.getFirst(), key, "old", ConsistencyLevel.EVENTUAL));
        followers.forEach(follower -> script.cluster.network.breakLinks(follower.name, leader.name));
        assertThat(new ReplicaProbe(script, leader, PARTITION).record(key).siblings())
                .isEmpty();
        List<Outcome> outcomes = new ArrayList<>();
        leader.submit(MoveScript.conditionalPut(leader, key, "new", 0), outcomes::add);
        script.heal();
        script.await("the write ends", () -> !outcomes.isEmpty());

        assertThat(outcomes.getFirst()).isInstanceOf(Outcome.NotApplied.class);
        assertThat(strong.get(key)).containsExactly("old");
    }

    private long storedEntries() {
        strong.runForMillis(1_500);
        return new ReplicaProbe(script, leader, PARTITION).storedEntries();
    }
}
