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
        // The cost halves in each round, and reaches FAST in round 6.
        assertThat(roundsUntilWarm(round -> (FAST << 6) >> round)).isEqualTo(6);
    }

    @Test
    void aSlowMachineIsWarmWhenRoundsNoLongerImprove() {
        assertThat(roundsUntilWarm(round -> Math.max(3, 8 - round) * FAST)).isEqualTo(6);
    }

    private static int roundsUntilWarm(IntToLongFunction cpuNanos) {
        Progress progress = new Progress();
        int round = 1;
        while (progress.continuesAfter(cpuNanos.applyAsLong(round)) && round < 1_000) {
            round++;
        }
        return round;
    }
}
