package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.seams.SimEnvironment;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Raft groups and quorums decide on the same keys, while everything fails that may fail. */
class GroupsSimTest {
    private static final int SEEDS = 200;
    private static final int MOVING_SEEDS = 60;

    @Test
    void strongKeysAreOneRegisterAtEveryLevelThatPromisesOne() {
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
    void groupsGoWhereTheirPartitionsGo() {
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.MOVING_GROUPS,
                SimRuns.FIRST_SEED,
                MOVING_SEEDS,
                seed -> SimRuns.Kind.MOVING_GROUPS.run(seed, false),
                line -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).as(runs.summary()).isEmpty();
        assertThat(runs.epochs()).as("a run that moves little proves little").isGreaterThan(MOVING_SEEDS * 20);
    }

    /** Groups of the log wait for more entries then, and everything that follows a write happens later. */
    @Test
    void everyPromiseIsKeptWhileProcessorsAreBusy() {
        for (SimRuns.Kind kind : List.of(SimRuns.Kind.STILL, SimRuns.Kind.MOVING_GROUPS)) {
            SimRuns runs = SimRuns.of(
                    kind, SimEnvironment.FIRST_BUSY_SEED, MOVING_SEEDS, seed -> kind.run(seed, false), line -> {});
            assertThat(runs.failures().stream().map(Simulation.Result::describe))
                    .isEmpty();
        }
    }

    /**
     * Found once. A replica that lost records to a damaged disk was fenced for a deleted key, and brought its value back; entries that are delayed on
     * purpose were stuck where a clock drifts; entries that give keys back waited for each other; a replica that lost records waited for the leader of a
     * group that slept elsewhere; a store that had been away gave back a record without a stamp, and one that had been given up a deleted key that was
     * written again since; a leader whose disk was full took a key over without what it held itself; after a power cut a replica kept entries behind a hole in its log, and
     * believed that it had lost some that it had acknowledged.
     */
    @ParameterizedTest
    @CsvSource({
        "MOVING_GROUPS, 2085",
        "MOVING_GROUPS, 5178",
        "MOVING_GROUPS, 203546",
        "MOVING_GROUPS, 303413",
        "MOVING_GROUPS, 400657",
        "MODES, 2247",
        "MODES, 5022",
        "MODES, 5011",
        "MODES, 20489",
        "MODES, 30395"
    })
    void whatFailedOnceStaysMended(SimRuns.Kind kind, long seed) {
        assertThat(kind.run(seed, false).violation()).isEmpty();
    }

    /** It takes a power cut after the failure, and a page that no later group wrote again. */
    @Test
    void aFailedFsyncThatIsRepeatedIsNoticed() {
        long known = 640;
        assertThat(SimRuns.showsFault(
                        10 * SEEDS,
                        seed -> Simulation.run(
                                SimPlan.of(seed).under(Policy.GROUPS),
                                NodeComponents.PRODUCTION,
                                Simulation.Sabotage.SECOND_FSYNC,
                                false),
                        known))
                .isTrue();
        assertThat(SimRuns.Kind.GROUPS.run(known, false).violation()).isEmpty();
    }

    /** Too few seeds show the write-back of an owned key, so PartitionReplicaTest checks that rule directly. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "QUORUMS_WRITE_BACK_OWNED_KEYS")
    void aRuleThatIsTakenAwayIsMissed(GroupFault fault) {
        assertThat(fault.isFound(2 * SEEDS))
                .as("a seed shows that " + fault + " breaks a promise")
                .isTrue();
    }
}
