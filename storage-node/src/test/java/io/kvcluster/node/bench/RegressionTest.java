package io.kvcluster.node.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.bench.Regression.Cost;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the baseline comparison with synthetic figures. */
class RegressionTest {
    private static final String CALIBRATION = "CalibrationBench.calibration";

    private static boolean passes(Cost before, Cost now, double slower) {
        return passes(before, now, slower, now.cpuMicros() / before.cpuMicros() / slower);
    }

    private static boolean passes(Cost before, Cost now, double slower, double directRatio) {
        return Regression.compare(
                Map.of(CALIBRATION, new Cost(5, 100), "A.a", before),
                Map.of(CALIBRATION, new Cost(5 * slower, 100), "A.a", now),
                _ -> directRatio);
    }

    @Test
    void directComparisonDecidesWhenTheCalibratedTimeExceedsTheLimit() {
        assertThat(passes(new Cost(2, 500), new Cost(4, 500), 1, 1.39)).isTrue();
        assertThat(passes(new Cost(2, 500), new Cost(4, 500), 1, 1.41)).isFalse();
        assertThat(passes(new Cost(2, 500), new Cost(4, 600), 1, 1)).isFalse();
    }

    @Test
    void aSlowerMachineIsNoRegressionAndSlowerCodeIs() {
        assertThat(passes(new Cost(2, 500), new Cost(2.1, 500), 1)).isTrue();
        assertThat(passes(new Cost(2, 500), new Cost(6, 500), 3)).isTrue();
        assertThat(passes(new Cost(2, 500), new Cost(6, 500), 1)).isFalse();
    }

    @Test
    void aFasterMachineDoesNotHideSlowerCode() {
        assertThat(passes(new Cost(2, 500), new Cost(2, 500), 0.5)).isFalse();
    }

    @Test
    void higherAllocationIsRegressionUnlessWithinNoise() {
        assertThat(passes(new Cost(2, 500), new Cost(2, 600), 1)).isFalse();
        assertThat(passes(new Cost(2, 0), new Cost(2, 16), 1)).isTrue();
    }

    @Test
    void newBenchmarkPassesAndMissingBenchmarkFails() {
        Cost cost = new Cost(1, 1);
        assertThat(Regression.compare(Map.of(CALIBRATION, cost), Map.of(CALIBRATION, cost, "B.b", cost), _ -> 1))
                .isTrue();
        assertThat(Regression.compare(Map.of(CALIBRATION, cost, "B.b", cost), Map.of(CALIBRATION, cost), _ -> 1))
                .isFalse();
    }
}
