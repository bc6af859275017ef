package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeds that hold, and for each rule one that notices when it is taken away. {@link #main} runs more. */
class RaftSimulationTest {
    private static final long SEEDS = 300;

    @Test
    void everySeedHoldsAndWorksInTheEnd() {
        List<RaftSimulation.Result> results = LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .mapToObj(seed -> RaftSimulation.run(seed, Set.of(), false))
                .toList();

        assertThat(results.stream().flatMap(result -> result.violation().stream()))
                .isEmpty();
        assertThat(results.stream().mapToInt(RaftSimulation.Result::committed).sum())
                .as("a run in which little is committed proves little")
                .isGreaterThan(30_000);
        assertThat(results.stream().mapToInt(RaftSimulation.Result::reads).sum())
                .isGreaterThan(5_000);
        assertThat(results.stream().mapToInt(RaftSimulation.Result::terms).sum())
                .isGreaterThan(1_500);
    }

    @ParameterizedTest
    @CsvSource({
        "READ_JOINS_THE_NEXT_ROUND, 55",
        "LEARNERS_COUNT_FOR_NOTHING, 1",
        "ANSWERS_OF_OTHER_TERMS_ARE_DROPPED, 387",
        "ONLY_THE_OWN_TERM_COMMITS, 338",
        "ANSWER_WHEN_DURABLE, 1",
        "OWN_COPY_COUNTS_WHEN_DURABLE, 2",
        "VOTE_WHEN_DURABLE, 229",
        "READ_AFTER_THE_FIRST_ENTRY, 3",
        "READS_ARE_CONFIRMED, 1",
        "VOTE_FOR_COMPLETE_LOGS, 1",
        "ONE_VOTE_A_TERM, 3",
        "A_LEADER_ENDS_A_PRE_VOTE, 12",
        "COMMIT_WHAT_WAS_VERIFIED, 1162",
        "A_REPLICA_THAT_LOST_RECORDS_DOES_NOT_STAND, 185",
        "VOTES_OF_REPLICAS_THAT_LOST_RECORDS_PROVE_NOTHING, 20",
        "A_RING_BEGINS_A_TERM, 1",
        "EACH_SET_DECIDES, 2"
    })
    void aRuleThatIsTakenAwayIsMissed(Rule rule, long seed) {
        assertThat(RaftSimulation.run(seed, EnumSet.of(rule), false).violation())
                .isPresent();
        assertThat(RaftSimulation.run(seed, Set.of(), false).violation()).isEmpty();
    }

    @Test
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
        assertThat(RaftSimulation.run(5, Set.of(), true).trace())
                .isEqualTo(RaftSimulation.run(5, Set.of(), true).trace())
                .hasSizeGreaterThan(1_000);
    }

    /** FIRST SEEDS [RULE | LOSS]: the seeds that fail, optionally without a rule or with unlimited data loss. SEEDS 0 prints the trace of FIRST. */
    public static void main(String... args) {
        long first = Long.parseLong(args[0]);
        boolean loss = args.length > 2 && args[2].equals("LOSS");
        Set<Rule> broken = args.length > 2 && !loss ? EnumSet.of(Rule.valueOf(args[2])) : Set.of();
        BiFunction<Long, Boolean, RaftSimulation.Result> run = (seed, traced) ->
                loss ? RaftSimulation.runWithUnlimitedLoss(seed, traced) : RaftSimulation.run(seed, broken, traced);
        if (args.length == 1 || args[1].equals("0")) {
            RaftSimulation.Result result = run.apply(first, true);
            result.trace().forEach(System.out::println);
            System.out.println(result.violation().orElse("good"));
            return;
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
        System.out.println(seeds + " seeds, " + failed + " failed");
    }
}
