package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches under all faults, with moves, mode changes and Raft groups. See {@link SimWatcher} for the checks. */
@Tag("tier2")
@Tag("watch")
class FeedSimTest {
    private static final int SEEDS = 70;
    private static final int MANY_SEEDS = 2_000;

    @Test
    void eventsAreLinearizableAndCachesEqualTheStore() {
        assertThat(unreachedMarks(SEEDS)).allMatch(Mark::isRare);
    }

    @Test
    @Tag("lengthy")
    void holdsForManySeeds() {
        assertThat(unreachedMarks(MANY_SEEDS)).isEmpty();
    }

    /** Asserts that every seed passes. */
    private static Set<Mark> unreachedMarks(int seeds) {
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.FEED, SimRuns.FIRST_SEED, seeds, seed -> SimRuns.Kind.FEED.run(seed, false), _ -> {});

        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        return runs.unreached();
    }
}
