package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Service returns after power loss, log damage, lost majorities, full disks and quorum changes. */
@Tag("tier2")
class RecoverySimTest {
    private static final int SEEDS = 84;

    @Test
    void everyKeyIsServedAgainAndOnlyDestroyedDataNeedsAForcedRecovery() {
        SimRuns.Kind kind = SimRuns.Kind.RECOVERY;
        SimRuns runs = SimRuns.of(kind, SimRuns.FIRST_SEED, SEEDS, seed -> kind.run(seed, false), line -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).as(runs.summary()).isEmpty();
        assertThat(runs.answered()).as(runs.summary()).isGreaterThan(SEEDS * 100L);
    }
}
