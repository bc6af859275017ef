package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs every simulation in the first tier. The second tier runs enough seeds to check the coverage marks. */
@Tag("slow")
class FewSeedsTest {
    private static final int SEEDS = 2;

    @ParameterizedTest
    @EnumSource
    void allGuaranteesHold(SimRuns.Kind kind) {
        SimRuns runs = SimRuns.of(kind, SimRuns.FIRST_SEED, SEEDS, seed -> kind.run(seed, false), _ -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
    }
}
