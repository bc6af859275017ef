package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Archiving under all faults, with moves, mode changes and Raft groups. See {@link BackupSimulation} for the checks. */
@Tag("tier2")
@Tag("backup")
class BackupSimTest {
    @Test
    void recoveryPointsAreLinearizableAndTheArchiveCatchesUp() {
        assertThat(run(21).failures().stream().map(Simulation.Result::describe)).isEmpty();
    }

    @Test
    @Tag("lengthy")
    void holdsForManySeeds() {
        SimRuns runs = run(2_000);
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).isEmpty();
    }

    private static SimRuns run(int seeds) {
        return SimRuns.of(
                SimRuns.Kind.BACKUP, SimRuns.FIRST_SEED, seeds, seed -> SimRuns.Kind.BACKUP.run(seed, false), _ -> {});
    }
}
