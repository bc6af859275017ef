package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.testing.SourcePatch;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a fixed range of seeds. {@link #main} runs more. */
@Tag("slow")
class RaftSimulationTest {
    private static final long SEEDS = 300;

    @Test
    void everySeedIsSafeAndMakesProgress() {
        List<RaftSimulation.Result> results = LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .mapToObj(seed -> RaftSimulation.run(seed, false))
                .toList();

        assertThat(results.stream().flatMap(result -> result.violation().stream()))
                .isEmpty();
        assertThat(results.stream().mapToInt(RaftSimulation.Result::committed).sum())
                .as("committed entries (too few would make the test vacuous)")
                .isGreaterThan(30_000);
        assertThat(results.stream().mapToInt(RaftSimulation.Result::reads).sum())
                .isGreaterThan(5_000);
        assertThat(results.stream().mapToInt(RaftSimulation.Result::terms).sum())
                .isGreaterThan(1_500);
    }

    @Test
    @Tag("tier2")
    void dataLossOnAnyReplicasLosesNoAcknowledgedEntryBeforeAForcedRecovery() {
        List<RaftSimulation.Result> results = LongStream.rangeClosed(1, 300)
                .parallel()
                .mapToObj(seed -> RaftSimulation.runWithUnlimitedLoss(seed, false))
                .toList();

        assertThat(results.stream().flatMap(result -> result.violation().stream()))
                .isEmpty();
        assertThat(results.stream().filter(RaftSimulation.Result::recovered).count())
                .as("runs that needed a forced recovery")
                .isBetween(30L, 270L);
    }

    @Test
    void theSameSeedGivesTheSameTrace() {
        assertThat(RaftSimulation.run(5, true).trace())
                .isEqualTo(RaftSimulation.run(5, true).trace())
                .hasSizeGreaterThan(1_000);
    }

    /** Arguments: FIRST SEEDS [FAULT | LOSS]. Prints the failing seeds, optionally with a {@link RaftFault} or unlimited data loss. SEEDS 0 prints the trace of FIRST. */
    public static void main(String... args) {
        boolean loss = args.length > 2 && args[2].equals("LOSS");
        SourcePatch patch = args.length > 2 && !loss ? RaftFault.valueOf(args[2]).patch : SourcePatch.NONE;
        System.out.println(patch.apply(() -> runSeeds(args, loss)));
    }

    private static String runSeeds(String[] args, boolean loss) {
        long first = Long.parseLong(args[0]);
        BiFunction<Long, Boolean, RaftSimulation.Result> run = (seed, traced) ->
                loss ? RaftSimulation.runWithUnlimitedLoss(seed, traced) : RaftSimulation.run(seed, traced);
        if (args.length == 1 || args[1].equals("0")) {
            RaftSimulation.Result result = run.apply(first, true);
            result.trace().forEach(System.out::println);
            return result.violation().orElse("good");
        }
        long seeds = Long.parseLong(args[1]);
        long failed = LongStream.range(first, first + seeds)
                .parallel()
                .filter(seed -> run.apply(seed, false)
                        .violation()
                        .map(what -> {
                            System.out.println(seed + ": " + what);
                            return what;
                        })
                        .isPresent())
                .count();
        return seeds + " seeds, " + failed + " failed";
    }
}
