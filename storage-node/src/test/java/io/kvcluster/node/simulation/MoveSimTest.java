package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Members join, leave and lose their disks under load. Every guarantee must hold, every move must finish, and every
 * planted fault must be detected.
 */
@Tag("tier2")
class MoveSimTest {
    private static final long SEEDS = 60;
    /** Each planted fault must be detected within this many seeds. */
    private static final long SEEDS_PER_FAULT = 200;

    @Test
    void allGuaranteesHoldWhilePartitionsMove() {
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.MOVING,
                SimRuns.FIRST_SEED,
                SEEDS,
                seed -> MovingSimulation.run(seed, MoveFault.NONE, false),
                line -> {});

        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached().stream().filter(mark -> !mark.isRare()))
                .as(runs.summary())
                .isEmpty();
        assertThat(runs.epochs())
                .as("ring epochs (too few would make the test vacuous)")
                .isGreaterThan(SEEDS * 20);
    }

    /**
     * The excluded faults need a rare timing ({@link BothSetsTest}, {@link MoveRulesTest}), weeks of clock drift
     * ({@link DriftingClocksTest}) or Raft groups ({@link GroupMoveFaultsTest}, {@link FencedCopyTest}).
     */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {
                "NONE",
                "WRITE_BACK_TO_ONE_SET",
                "END_WRITE_BOTH_EARLY",
                "SKIP_BARRIER",
                "STAMP_BY_THE_OWN_CLOCK",
                "LEAVE_A_GROUP_BEHIND",
                "FENCE_THE_OLD_SET_ONLY",
                "COPY_NOTHING_THAT_IS_FENCED"
            })
    void detectsThePlantedFault(MoveFault fault) {
        assertThat(fault.planted.apply(
                        () -> SimRuns.detectsFault(SEEDS_PER_FAULT, seed -> MovingSimulation.run(seed, fault, false))))
                .as("one of " + SEEDS_PER_FAULT + " seeds detects that " + fault + " violates a guarantee")
                .isTrue();
    }

    @Test
    void theSameSeedGivesTheSameTrace() {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(MovingSimulation.run(seed, MoveFault.NONE, true).trace())
                    .isEqualTo(MovingSimulation.run(seed, MoveFault.NONE, true).trace());
        }
    }
}
