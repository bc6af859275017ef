package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Switches between leaderless and single-leader mode and changes the write quorum, under load and with all faults. */
@Tag("tier2")
class ModesSimTest {
    private static final int SEEDS = 60;
    /** Each planted fault must be detected within this many seeds. */
    private static final long SEEDS_PER_FAULT = 300;

    @Test
    void keysStayLinearizableAcrossModeChanges() {
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.MODES, SimRuns.FIRST_SEED, SEEDS, seed -> SimRuns.Kind.MODES.run(seed, false), line -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).as(runs.summary()).isEmpty();
        assertThat(runs.answered()).as(runs.summary()).isGreaterThan(SEEDS * 250L);
    }

    @ParameterizedTest
    @CsvSource({"END_WRITE_BOTH_EARLY, 76", "COUNT_A_JOINING_STORE, 2", "LEAVE_A_GROUP_BEHIND, 252"})
    void detectsThePlantedFault(MoveFault fault, long known) {
        assertThat(SimRuns.detectsFault(SEEDS_PER_FAULT, seed -> fault.runUnder(Policy.MODES, seed), known))
                .as("one of " + SEEDS_PER_FAULT + " seeds detects that " + fault + " violates a guarantee")
                .isTrue();
    }
}
