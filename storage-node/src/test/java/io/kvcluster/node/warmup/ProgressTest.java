package io.kvcluster.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private static final long FAST = Progress.FAST.toNanos();

    @Test
    void aFastMachineStillRunsTheMinimum() {
        assertThat(roundsUntilWarm(_ -> 1)).isEqualTo(Progress.MIN_ROUNDS);
    }

    @Test
    void roundsContinueWhileTheyImprove() {
        // The cost falls by 5% per round, and reaches FAST in round 50.
        assertThat(roundsUntilWarm(round -> (long) (FAST * Math.pow(1.05, 50 - round))))
                .isEqualTo(51);
    }

    @Test
    void aSlowMachineIsWarmWhenRoundsNoLongerImprove() {
        assertThat(roundsUntilWarm(round -> (round < 10 ? 8 : 3) * FAST)).isEqualTo(10 + Progress.STALLED_ROUNDS);
    }

    private static int roundsUntilWarm(IntToLongFunction cpuNanos) {
        Progress progress = new Progress();
        int round = 0;
        while (!progress.isWarm() && round < 1_000) {
            progress.record(cpuNanos.applyAsLong(++round));
        }
        return round;
    }
}
