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
    private static final String CHANGE_SOURCE = "echo change >> Source.java; git commit -qam change; ";

    @TempDir
    Path checkout;

    @TempDir
    Path home;

    private record Result(int exitCode, String output) {}

    @BeforeEach
    void createRepository() throws Exception {
        Result result = run("""
                mkdir -p build docs/development
                cp "$PROJECT/build/release-check" build
                echo header > docs/development/release-check.tsv
                echo target > .gitignore
                touch Source.java README.md
                git init -q
                git add .
                git commit -qm first
                build/release-check sim dist""");
        assertThat(result.output()).contains("running sim", "running dist");
        assertThat(result.exitCode()).isZero();
    }

    @Test
    void resultsSurviveChangesOfTheDocumentationAndANewClone() throws Exception {
        Result result = run("""
                echo text >> README.md
                git commit -qam "record the results"
                git clone -q . target/clone
                target/clone/build/release-check sim dist""");

        assertThat(result.output()).doesNotContain("running").containsPattern("sim +passed at");
        assertThat(result.exitCode()).isZero();
    }

    @Test
    void aChangeOfTheSourcesRepeatsTheStagesThatAreNotCarriedOver() throws Exception {
        Result stale = run(CHANGE_SOURCE + "build/release-check summary");
        Result resumed = run("CARRY='only a comment changed' build/release-check sim; build/release-check sim dist");

        assertThat(stale.output()).containsPattern("sim +last passed at \\w{8}").containsPattern("k3d +has never run");
        assertThat(stale.exitCode()).isEqualTo(1);
        assertThat(resumed.output())
                .contains("running dist", "carried over: only a comment changed")
                .doesNotContain("running sim");
        assertThat(resumed.exitCode()).isZero();
    }

    @Test
    void aFailureCountsUntilTheStagePassesAgain() throws Exception {
        Result failed = run("MAKE=false AGAIN=1 build/release-check sim");
        Result carried = run(CHANGE_SOURCE + "CARRY=reason build/release-check sim");
        Result passed = run("build/release-check sim");

        assertThat(failed.output()).containsPattern("sim +FAILED at .*last passed at");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(carried.output()).contains("must run again");
        assertThat(passed.output()).contains("running sim").doesNotContain("FAILED");
    }

    @Test
    void aStageThatLacksAProgramOrVariableDoesNotPass() throws Exception {
        Result result = run("build/release-check redis");

        assertThat(result.output()).containsPattern("redis +has never run; needs REDIS_SERVER");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            build/release-check simulation                    | STAGES has 'simulation'
            AGAIN=yes build/release-check sim                 | AGAIN is 'yes'
            CARRY=reason build/release-check                  | CARRY needs STAGES
            CARRY=reason build/release-check torture          | torture has never passed
            echo x >> Source.java; build/release-check sim    | uncommitted changes
            MAKE=touch build/release-check torture            | the sources changed while torture ran
            """)
    void aRefusedRunRecordsNothing(String command, String message) throws Exception {
        run("git commit -qam 'record the results'");

        Result result = run(command);

        assertThat(result.output()).contains(message);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(run("git status --porcelain docs").output()).isEmpty();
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
