package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two linked clusters under all faults. See {@link LinkEnding} for the checks. */
@Tag("slow")
class LinkSimTest {
    private static final int SEEDS = 40;
    private static final int MANY_SEEDS = 2_000;

    @Test
    void clustersConvergeAndPromotionsKeepTheirGuarantees() {
        assertThat(unreachedMarks(SEEDS)).isEmpty();
    }

    @Test
    @Tag("lengthy")
    void holdsForManySeeds() {
        assertThat(unreachedMarks(MANY_SEEDS)).isEmpty();
    }

    /** Asserts that every seed passes. */
    private static Set<Mark> unreachedMarks(int seeds) {
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.LINK, SimRuns.FIRST_SEED, seeds, seed -> SimRuns.Kind.LINK.run(seed, false), _ -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        return runs.unreached();
    }
}
