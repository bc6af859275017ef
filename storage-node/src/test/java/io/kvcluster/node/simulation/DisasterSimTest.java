package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random disasters of two linked clusters with archives. See {@link StatusCheck} for the checks. */
@Tag("tier2")
@Tag("backup")
@Tag("link")
class DisasterSimTest {
    @Test
    void theStatusAgreesWithTheData() {
        assertThat(run(8).failures().stream().map(Simulation.Result::describe)).isEmpty();
    }

    @Test
    @Tag("lengthy")
    void holdsForManySeeds() {
        SimRuns runs = run(300);
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).isEmpty();
    }

    private static SimRuns run(int seeds) {
        return SimRuns.of(
                SimRuns.Kind.DISASTER,
                SimRuns.FIRST_SEED,
                seeds,
                seed -> SimRuns.Kind.DISASTER.run(seed, false),
                _ -> {});
    }
}
