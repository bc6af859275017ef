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
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.DISASTER, SimRuns.FIRST_SEED, 8, seed -> SimRuns.Kind.DISASTER.run(seed, false), _ -> {});

        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
    }
}
