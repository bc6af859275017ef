package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates whole clusters. Every guarantee must hold under every fault, and every planted fault must be detected. */
@Tag("tier2")
class ClusterSimTest {
    private static final int SEEDS = 200;

    @Test
    void allGuaranteesHoldAndAllCommonMarksAreReached() {
        SimRuns runs = SimRuns.of(SimRuns.Kind.STILL, SimRuns.FIRST_SEED, SEEDS, Simulation::run, line -> {});
        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached().stream().filter(mark -> !mark.isRare()))
                .as(runs.summary())
                .isEmpty();
        assertThat(runs.answered())
                .as("successful operations (too few would make the test vacuous): " + runs.summary())
                .isGreaterThan(SEEDS * 120L);
    }

    @ParameterizedTest
    @EnumSource
    void detectsThePlantedFault(SeededFault fault) {
        assertThat(fault.planted.apply(() -> SimRuns.detectsFault(SEEDS, fault::run)))
                .as("one of " + SEEDS + " seeds detects that " + fault + " violates a guarantee")
                .isTrue();
    }

    @Test
    void thePlansThatDetectASkippedWriteBackPassWithoutThatFault() {
        assertThat(SimRuns.detectsFault(20, SeededFault.SKIP_WRITE_BACK::run)).isFalse();
    }

    /** Replays the plans that once exposed a bug. */
    @ParameterizedTest
    @EnumSource
    void regressionPlansPass(Found found) {
        Simulation.Result result = Simulation.run(
                found.plan, io.kvcluster.node.NodeComponents.PRODUCTION, Simulation.Sabotage.NOTHING, false);
        assertThat(result.violation()).as(found.name()).isEmpty();
    }

    @Test
    void theSameSeedGivesTheSameTrace() {
        for (long seed = 1; seed <= 5; seed++) {
            assertThat(Simulation.traced(seed).trace())
                    .isEqualTo(Simulation.traced(seed).trace());
        }
    }

    /** Hash table salts, identity hash codes and JIT state differ in another JVM. */
    @Test
    void theSameSeedGivesTheSameTraceInAnotherProcess() throws Exception {
        long seed = 11;
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-Dtest.log=OFF",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        SimRuns.class.getName(),
                        "STILL",
                        "SEED",
                        Long.toString(seed))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        List<String> there = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        assertThat(child.waitFor()).isZero();
        List<String> here = Simulation.traced(seed).trace();
        assertThat(here).hasSizeGreaterThan(500);
        assertThat(there.subList(0, there.size() - 1)).isEqualTo(here);
    }
}
