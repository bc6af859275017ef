package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code bin/kv} from Bash, with the arguments, environment, descriptors, signals and pipes of real scripts. */
@Scenario
@Tag(Scenario.LENGTHY)
final class ShellE2E {
    private final Target target;
    private final Cluster cluster;
    private final List<ProcessHandle> started = new ArrayList<>();

    @TempDir
    Path directory;

    ShellE2E(Target target) {
        this.target = target;
        this.cluster = Cluster.shared(target);
    }

    @AfterEach
    void stopProcesses() {
        for (ProcessHandle process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Test
    void everyArgumentAfterTheCommandsNameReachesItUnchanged() throws Exception {
        assertThat(run("""
                echo expanded > file
                echo 'printf "[%s]" "$@"' > no-shebang; chmod +x no-shebang
                $LOCK shell/arguments --wait 1m ./no-shebang -V -h --ttl 1s -- @file '' $'caf\\351' $'\\303\\251'
                """)).isEqualTo("[-V][-h][--ttl][1s][--][@file][][caf\u00e9][\u00c3\u00a9]");
        assertThat(run("$LOCK $'caf\\351' true || echo code $?")).contains("NAME is not valid", "code 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LC_ALL=C", "LANG=POSIX"})
    void theCommandGetsTheCallersEnvironment(String locale) throws Exception {
        assertThat(run("""
                caller=(env -i "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "KV_SERVER=$KV_SERVER" %s
                    root=mine flags=mine a.b=dotted $'latin=caf\\351' $'lines=a\\nb' SHELLOPTS=hashall)
                "${caller[@]}" env > expected
                "${caller[@]}" KV_FENCING_TOKEN=outer $LOCK shell/environment -- env > actual
                diff -a expected actual | grep -a '^[<>]' | sort || true
                """.formatted(locale)))
                .hasLineCount(4)
                .containsPattern("> KV_FENCING_TOKEN=\\d+\n")
                .containsPattern("> KV_LOCK_\\w+=1\n")
                .containsPattern("> KV_LOCK_VALUE=[-0-9a-f.]+\n")
                .contains("> KV_LOCK_KEY=shell/environment\n");
    }

    @Test
    void writesWithIfHeldApplyOnlyUntilTheLockIsLost() throws Exception {
        assertThat(run("""
                echo '{"operations": [{"type": "INCREMENT", "key": "shell/n", "by": 10}]}' > txn.json
                cat > job <<'EOF'
                writes() {
                    for command in "put shell/n $1" "increment shell/n" "txn txn.json" "expire shell/n --ttl 1h" "delete $2"; do
                        kv $command --db 3 --if-held --detailed-exit-codes --timeout 1m > /dev/null 2> error; echo -n "$? "
                    done
                }
                writes 100 shell/other
                kv delete shell/held --db 3 > /dev/null
                writes 200 shell/n
                grep -o LOCK_LOST error
                EOF
                kv lock --timeout 1m --db 3 --ttl 1h --holder 'a b' shell/held -- bash job
                kv get shell/n --db 3; echo
                kv put shell/n 1 --if-held || true
                """)).contains("0 0 0 0 0 4 4 4 4 4 LOCK_LOST\n111", "--if-held needs $KV_LOCK_KEY");
    }

    @Test
    void theCommandGetsTheCallersDescriptorsAndNoOthers() throws Exception {
        assertThat(run("""
                ulimit -Sn 500
                $LOCK shell/descriptors -- sh -c 'cat $0 >&3; ulimit -n; ls /proc/$$/fd' <(echo hi) 3> three
                cat three
                """).lines()).containsExactly("500", "0", "1", "2", "3", "63", "hi");
    }

    @Test
    void controlSignalsReachOnlyTheCommandWhichKeepsTheLock() throws Exception {
        Process kv = start("""
                mkfifo idle
                exec setsid env --default-signal $LOCK shell/signals -- bash -c '
                    for name in HUP QUIT USR1 USR2 WINCH ALRM; do trap "echo $name" $name; done
                    (trap "" USR1; echo $BASHPID > worker; echo ready; exec cat idle) &
                    while kill -0 $!; do wait; done'
                """);
        List<String> expected = new ArrayList<>(List.of("ready"));
        awaitLines(expected);
        for (String signal : List.of("HUP", "QUIT", "USR1", "USR2", "WINCH", "ALRM", "QUIT")) {
            kill(signal, kv.pid());
            expected.add(signal);
            awaitLines(expected);
        }
        // systemctl kill signals every process of a unit, including the watchdog.
        kill("USR1", -kv.pid());
        assertThat(run("$LOCK shell/signals --wait 0s true || echo code $?; kill -0 $(< worker)"))
                .contains("code 124");

        kv.destroy();
        assertThat(exitCode(kv)).isEqualTo(143);
        run("$LOCK shell/signals --wait 0s true");
    }

    @Test
    void aWatchOfAnIdleKeyExitsWithItsReader() throws Exception {
        assertThat(run("kv watch --timeout 1m shell/idle | grep -m1 synced")).isEqualTo("synced\n");
    }

    private void awaitLines(List<String> lines) {
        await().atMost(target.patience())
                .untilAsserted(() -> assertThat(output().lines()).containsExactlyElementsOf(lines));
    }

    private void kill(String signal, long pid) throws IOException, InterruptedException {
        assertThat(exitCode(new ProcessBuilder("bash", "-c", "kill -s " + signal + " -- " + pid).start()))
                .isZero();
    }

    private String run(String script) throws IOException, InterruptedException {
        assertThat(exitCode(start(script))).as("%s", output()).isZero();
        return output();
    }

    private int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(target.patience())).as("the process exits").isTrue();
        return process.exitValue();
    }

    private Process start(String script) throws IOException {
        Files.deleteIfExists(directory.resolve("out")); // An earlier script may still write to it.
        ProcessBuilder bash = new ProcessBuilder("bash", "-eo", "pipefail", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("out").toFile());
        Map<String, String> environment = bash.environment();
        environment.merge("PATH", Path.of("../bin").toRealPath().toString(), (path, bin) -> bin + ":" + path);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("KV_SERVER", cluster.nodes().getFirst().address().grpc().toString());
        environment.put("LOCK", "kv lock --timeout 1m --ttl 1m");
        Process process = bash.start();
        started.add(process.toHandle());
        return process;
    }

    /** One character per byte. Omits the notice that kv prints while the first Raft election is slow. */
    private String output() throws IOException {
        return Files.readString(directory.resolve("out"), StandardCharsets.ISO_8859_1)
                .replaceAll("kv: still trying to acquire .*\n", "");
    }
}
