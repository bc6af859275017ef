package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.PlantedFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tier2")
class PromotionSimTest {
    private static final int SEEDS = 12;
    private static final SimRuns.Kind KIND = SimRuns.Kind.PROMOTION;

    @Test
    void keysStayLinearizableWhileTheyArePromotedUnderChangingLeaders() {
        SimRuns runs = SimRuns.of(KIND, SimRuns.FIRST_SEED, SEEDS, seed -> KIND.run(seed, false), _ -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).as(runs.summary()).isEmpty();
        assertThat(runs.answered()).as(runs.summary()).isGreaterThan(SEEDS * 100L);
    }

    @Test
    void theWorkloadDetectsALostPut() {
        assertThat(PlantedFault.ACKNOWLEDGE_COVERED_WRITE.apply(
                        () -> SimRuns.detectsFault(300, seed -> KIND.run(seed, false))))
                .isTrue();
    }
}
