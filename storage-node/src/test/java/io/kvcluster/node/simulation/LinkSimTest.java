package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two linked clusters under all faults. See {@link LinkEnding} for the checks. */
@Tag("tier2")
@Tag("link")
class LinkSimTest {

    @Test
    void clustersConvergeAndPromotionsKeepTheirGuarantees() {
        assertThat(run(12).failures().stream().map(Simulation.Result::describe)).isEmpty();
    }

    @Test
    @Tag("lengthy")
    void holdsForManySeeds() {
        SimRuns runs = run(500);
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).isEmpty();
    }

    private static SimRuns run(int seeds) {
        return SimRuns.of(
                SimRuns.Kind.LINK, SimRuns.FIRST_SEED, seeds, seed -> SimRuns.Kind.LINK.run(seed, false), _ -> {});
    }
}
