package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.seams.SimEnvironment;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Raft groups and leaderless quorums operate on the same keys, under all faults. */
@Tag("tier2")
class GroupsSimTest {
    private static final int SEEDS = 200;
    private static final int MOVING_SEEDS = 60;

    @Test
    void strongKeysAreLinearizableAcrossLevels() {
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.GROUPS,
                SimRuns.FIRST_SEED,
                SEEDS,
                seed -> SimRuns.Kind.GROUPS.run(seed, false),
                line -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).as(runs.summary()).isEmpty();
        assertThat(runs.answered()).as(runs.summary()).isGreaterThan(SEEDS * 120L);
    }

    @Test
    @Tag("lengthy")
    void raftGroupsMoveWithTheirPartitions() {
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.MOVING_GROUPS,
                SimRuns.FIRST_SEED,
                MOVING_SEEDS,
                seed -> SimRuns.Kind.MOVING_GROUPS.run(seed, false),
                line -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).as(runs.summary()).isEmpty();
        assertThat(runs.epochs())
                .as("ring epochs (too few would make the test vacuous)")
                .isGreaterThan(MOVING_SEEDS * 20);
    }

    /** With busy CPUs, group commit waits for more entries, which delays everything that follows a write. */
    @Test
    @Tag("lengthy")
    void allGuaranteesHoldWithBusyCpus() {
        for (SimRuns.Kind kind : List.of(SimRuns.Kind.STILL, SimRuns.Kind.MOVING_GROUPS)) {
            SimRuns runs = SimRuns.of(
                    kind, SimEnvironment.FIRST_BUSY_SEED, MOVING_SEEDS, seed -> kind.run(seed, false), line -> {});
            assertThat(runs.failures().stream().map(Simulation.Result::describe))
                    .isEmpty();
        }
    }

    /** Detection needs a power loss after the failed fsync, and a page that no later batch rewrote. */
    @Test
    void detectsARetriedFsync() {
        long known = 2014;
        assertThat(SimRuns.detectsFault(
                        10 * SEEDS,
                        seed -> Simulation.run(
                                SimPlan.of(seed).withPolicy(Policy.GROUPS),
                                NodeComponents.PRODUCTION,
                                Simulation.Sabotage.SECOND_FSYNC,
                                false),
                        known))
                .isTrue();
        assertThat(SimRuns.Kind.GROUPS.run(known, false).violation()).isEmpty();
    }

    /** Too few seeds detect the excluded faults, so PartitionReplicaTest and WriteDuringPromotionTest script them. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"QUORUMS_WRITE_BACK_OWNED_KEYS", "COLLECT_OWNED_KEYS", "FORGET_FENCES"})
    void detectsThePlantedFault(GroupFault fault) {
        assertThat(fault.isDetected(2 * SEEDS))
                .as("a seed detects that " + fault + " violates a guarantee")
                .isTrue();
    }
}
