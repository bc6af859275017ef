package io.kvcluster.e2e.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code build/release-check} in a repository of its own. A stage passes unless {@code MAKE} is {@code false}. */
@Tag("slow")
class ReleaseCheckTest {
    @TempDir
    Path checkout;

    @TempDir
    Path home;

    private record Result(int exitCode, String output) {}

    @BeforeEach
    void passOneStage() throws Exception {
        Result result = run("""
                mkdir build
                cp "$PROJECT/build/release-check" build
                git init -q
                git add .
                git commit -qm first
                build/release-check sim""");
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @Test
    void anInterruptedRunResumesWithTheInterruptedStage() throws Exception {
        Result interrupted = run("""
                printf '#!/bin/sh\\n[ $1 = torture ] || kill $PPID\\n' > ~/make
                chmod +x ~/make
                MAKE=~/make build/release-check sim torture dist""");
        Result resumed = run("build/release-check sim torture dist");

        assertThat(interrupted.output()).contains("running torture", "running dist");
        assertThat(resumed.output()).contains("running dist").doesNotContain("running sim", "running torture");
        assertThat(resumed.exitCode()).isZero();
    }

    @Test
    void aFailureCountsUntilTheStagePassesAgain() throws Exception {
        Result failed = run("MAKE=false AGAIN=1 build/release-check sim");
        Result passed = run("build/release-check sim");

        assertThat(failed.output()).containsPattern("sim +FAILED");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(passed.output()).contains("running sim").doesNotContain("FAILED");
        assertThat(passed.exitCode()).isZero();
    }

    @Test
    void anotherCommitStartsOver() throws Exception {
        Result result = run("git commit -q --allow-empty -m second; build/release-check sim");

        assertThat(result.output()).contains("running sim");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            build/release-check redis                | 1 | has not run; needs REDIS_SERVER
            build/release-check simulation           | 2 | STAGES has 'simulation'
            touch README.md; build/release-check sim | 2 | uncommitted changes
            MAKE=touch build/release-check torture   | 2 | the checkout changed while torture ran
            """)
    void aStageThatCannotCheckTheCommitDoesNotPass(String command, int exitCode, String message) throws Exception {
        Result result = run(command);

        assertThat(result.output()).contains(message);
        assertThat(result.exitCode()).isEqualTo(exitCode);
    }

    private Result run(String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        "bash",
                        "-ec",
                        "git config --global user.name test; git config --global user.email test@example.com\n"
                                + command)
                .directory(checkout.toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put("PROJECT", Path.of("..").toAbsolutePath().toString());
        builder.environment().put("MAKE", "true");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
