package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * During a move, a prefix search finds every key acknowledged before it began, even if the coordinator has an old ring.
 */
class SearchWhileMovingTest {
    private static final long MILLIS = 1_000_000;

    /**
     * The coordinator was cut off while the partition moved away from it. Another source replica missed a later
     * acknowledged write. Together they form a majority of the replicas in the old ring.
     */
    @Test
    void anOldRingHidesNoKey() {
        MoveScript script = new MoveScript(4, 3, 2, 2, MoveFault.NONE);
        script.operator.setDesired(5, 3, 2, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        SimMachine searches = move.leaving();
        SimMachine lacks = move.staying().getFirst();
        SimMachine writes = move.staying().getLast();
        long before = script.ring().epoch();
        script.operator.setReachable(searches, false);
        script.cut(searches, script.othersThan(searches));
        script.operator.setPaused(false);
        script.await(
                "the partition has moved",
                () -> !script.ring().moves(move.partition()) && script.allOtherNodesUse(script.ring(), searches));
        script.operator.setPaused(true);
        script.cut(lacks, List.of(writes, move.joining()));
        assertThat(script.put(writes, move.key(), "new", ConsistencyLevel.QUORUM))
                .isInstanceOf(Outcome.Applied.class);
        assertThat(Objects.requireNonNull(searches.ring()).epoch()).isEqualTo(before);

        List<KeyFinder.Result.Page> pages = new ArrayList<>();
        script.watch(() -> searches.find(everyKey(searches), answer -> {
            if (answer instanceof KeyFinder.Result.Page page) {
                pages.add(page);
            }
        }));
        script.cluster.network.slow(writes.name, searches.name, 500 * MILLIS);
        script.othersThan(searches).forEach(other -> script.cluster.network.heal(other.name, searches.name));
        script.await("pages of the new ring", () -> pages.stream().anyMatch(page -> page.ringEpoch() > before));

        assertThat(pages).allSatisfy(page -> assertThat(page.keys()).containsExactly(move.key()));
    }

    private static KeyFinder.Query everyKey(SimMachine searches) {
        return new KeyFinder.Query(
                "key-".getBytes(StandardCharsets.UTF_8), Optional.empty(), 10, searches.clock.nanos() + 2_000 * MILLIS);
    }
}
