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
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.LINK, SimRuns.FIRST_SEED, 12, seed -> SimRuns.Kind.LINK.run(seed, false), _ -> {});

        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
    }
}
