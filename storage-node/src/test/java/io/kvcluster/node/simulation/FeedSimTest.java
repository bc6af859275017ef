package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches under all faults, with moves, mode changes and Raft groups. See {@link SimWatcher} for the checks. */
@Tag("tier2")
@Tag("watch")
class FeedSimTest {
    private static final int SEEDS = 70;

    @Test
    void eventsAreLinearizableAndCachesEqualTheStore() {
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.FEED, SimRuns.FIRST_SEED, SEEDS, seed -> SimRuns.Kind.FEED.run(seed, false), _ -> {});

        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).allMatch(Mark::isRare);
    }
}
