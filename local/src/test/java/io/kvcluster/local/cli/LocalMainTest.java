package io.kvcluster.local.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the {@code kv local} commands. {@code up} runs as a separate process. */
@Tag("slow")
class LocalMainTest {
    @TempDir
    Path folder;

    private record CommandResult(int code, String out, String err) {}

    private static CommandResult kvLocal(String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = LocalMain.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
        return new CommandResult(code, out.toString(), err.toString());
    }

    private String dir() {
        return "--dir=" + folder;
    }

    @Test
    void unknownCommandIsNamedWithoutSuggestions() {
        CommandResult result = kvLocal("skill");
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err().lines()).containsExactly("kv local: unknown command 'skill'", "See: kv local --help");
        assertThat(kvLocal("status", "demo").err().lines())
                .containsExactly("kv local: unexpected argument 'demo'", "See: kv local status --help");
    }

    @Test
    void withoutACommandTheUsageIsShown() {
        CommandResult answer = kvLocal();
        assertThat(answer.code()).isEqualTo(2);
        assertThat(answer.err()).contains("one of up, down, status, kill, logs").contains("Usage: kv local");
    }

    @Test
    void versionIsPrinted() {
        for (CommandResult answer : List.of(kvLocal("--version"), kvLocal("status", "--version"))) {
            assertThat(answer.code()).isZero();
            assertThat(answer.out()).matches("kv local \\S.*\n");
        }
    }

    @Test
    void rejectsInvalidPort() {
        CommandResult answer = kvLocal("up", dir(), "--http-port", "99999", "--node-class-path", "x");
        assertThat(answer.code()).isEqualTo(1);
        assertThat(answer.err())
                .contains("http port 99999 is invalid: must be between 0 and 65535 (0 selects a free port)");
        assertThat(kvLocal("up", dir(), "--console-port", "-1").err()).contains("console port -1 is invalid");
    }

    @Test
    void commandsReportThatNoClusterIsRunning() {
        assertThat(kvLocal("status", dir()).err()).contains("no local cluster is running in " + folder);
        assertThat(kvLocal("logs", dir(), "demo-0").err()).contains("no local cluster is running in " + folder);
        assertThat(kvLocal("kill", dir(), "demo-0").err()).contains("pod \"demo-0\" is not running");
        assertThat(kvLocal("down", dir()))
                .isEqualTo(new CommandResult(0, "no local cluster is running in " + folder + "\n", ""));
    }

    @Test
    void aCheckoutThatIsNotBuiltIsExplained() {
        String home = System.setProperty("kvcluster.home", folder.toString());
        try {
            assertThat(kvLocal("up", dir()).err()).contains("the storage node is not built", "make package");
        } finally {
            System.setProperty("kvcluster.home", home == null ? "." : home);
        }
    }

    @Test
    @Tag("tier2")
    void aBadExampleStopsTheStartWithItsReason() throws Exception {
        Path example = Files.writeString(
                folder.resolve("bad.yaml"),
                "apiVersion: kvcluster.io/v1beta1\nkind: KvCluster\nmetadata: {name: x}\nspec: {replicas: 99}\n");
        Process up = up("--example", example.toString(), "--console-port=0");
        assertThat(up.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(up.exitValue()).isEqualTo(1);
        assertThat(new String(up.getErrorStream().readAllBytes()))
                .contains("kv local: " + example, "spec.replicas is 99");
    }

    @Test
    @Tag("tier2")
    void upRunsUntilDownAndLeavesNoProcesses() throws Exception {
        int consolePort;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            consolePort = free.getLocalPort();
        }
        Process up = up("--empty", "--console-port=" + consolePort);
        try {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> kvLocal("status", dir()).code() == 0);
            assertThat(kvLocal("status", dir()).out()).contains("NAME   READY   RF", "KUBECONFIG=" + folder);
            assertThat(kvLocal("logs", dir(), "none").err()).contains("pods \"none\" not found");
            assertThat(workingConsole().getPort()).isEqualTo(consolePort);
            assertThat(kubectlApply("{apiVersion: kvcluster.io/v1beta1, kind: KVCluster, metadata: {name: x}}"))
                    .contains("no matches for kind \"KVCluster\"");

            CommandResult down = kvLocal("down", dir());
            assertThat(down.out()).contains("Stopped. Data is kept in " + folder);
            assertThat(up.isAlive()).isFalse();
            assertThat(folder.resolve("processes"))
                    .satisfiesAnyOf(
                            none -> assertThat(none).doesNotExist(),
                            empty -> assertThat(empty).isEmptyDirectory());
            assertThat(folder.resolve("objects.journal")).isNotEmptyFile();
        } finally {
            up.destroyForcibly();
        }
    }

    /** Returns the URL that "kv local status" prints, after checking that it serves the console. */
    private URI workingConsole() throws Exception {
        URI url = URI.create(kvLocal("status", dir()).out().replaceFirst("(?s).*Web console: (\\S+).*", "$1"));
        try (InputStream page = url.toURL().openStream()) {
            assertThat(page).asString(StandardCharsets.UTF_8).contains("<title>kvcluster</title>");
        }
        return url;
    }

    private String kubectlApply(String manifest) throws Exception {
        Path file = Files.writeString(folder.resolve("manifest.yaml"), "---\n" + manifest);
        Process kubectl = new ProcessBuilder(
                        "kubectl",
                        "--kubeconfig=" + folder.resolve("kubeconfig"),
                        "--cache-dir=" + folder.resolve("cache"),
                        "apply",
                        "-f",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        return new String(kubectl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    @Tag("tier2")
    void theDefaultClusterStartsWithBackupsAndAConsoleEvenIfItsPortIsBusy() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Process up =
                    up("--example=../examples/local.yaml", "--resp-port=0", "--console-port=" + taken.getLocalPort());
            try {
                Awaitility.await()
                        .atMost(Duration.ofSeconds(60))
                        .untilAsserted(() ->
                                assertThat(folder.resolve("up.out")).content().contains("pods are starting"));
                assertThat(folder.resolve("up.out"))
                        .content()
                        .contains(
                                "port " + taken.getLocalPort() + " on localhost is not available",
                                "Web console: " + workingConsole());
                Awaitility.await()
                        .ignoreExceptions()
                        .atMost(Duration.ofSeconds(60))
                        .untilAsserted(() -> assertThat(folder.resolve("volumes"))
                                .isDirectoryContaining("glob:**/default.demo-backups.*"));
            } finally {
                kvLocal("down", dir());
                up.destroyForcibly();
            }
        }
    }

    @Test
    void busyPortFailsStartupAndNamesFlag() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            CommandResult answer = kvLocal(
                    "up",
                    dir(),
                    "--http-port=0",
                    "--api-port=0",
                    "--grpc-port=" + taken.getLocalPort(),
                    "--node-class-path=x");
            assertThat(answer.code()).isEqualTo(1);
            assertThat(answer.err()).contains("port " + taken.getLocalPort(), "--grpc-port PORT");
        }
    }

    private Process up(String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx300m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                LocalMain.class.getName(),
                "up",
                dir(),
                "--http-port=0",
                "--grpc-port=0",
                "--api-port=0",
                "--node-class-path=none"));
        command.addAll(List.of(more));
        return new ProcessBuilder(command)
                .redirectOutput(folder.resolve("up.out").toFile())
                .start();
    }

    @Test
    void aFailedWriteToStandardOutputFailsTheCommand() throws Exception {
        String java = ProcessHandle.current().info().command().orElseThrow();
        Process process = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), LocalMain.class.getName(), "--help")
                .redirectOutput(new File("/dev/full"))
                .start();

        assertThat(process.getErrorStream())
                .asString(StandardCharsets.UTF_8)
                .contains("cannot write to standard output");
        assertThat(process.waitFor()).isEqualTo(1);
    }

    @Test
    void followingAnIdleLogExitsWithItsReader() throws Exception {
        HttpServer api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('x');
            exchange.getResponseBody().flush();
        });
        api.start();
        StateDirectory state = CommandLine.populateCommand(new StateDirectory(), dir());
        state.markUp();
        Files.writeString(
                state.kubeconfig(),
                "clusters: [{cluster: {server: 'http://localhost:"
                        + api.getAddress().getPort() + "'}}]");
        String java = ProcessHandle.current().info().command().orElseThrow();
        Process logs = new ProcessBuilder(
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        LocalMain.class.getName(),
                        "logs",
                        "-f",
                        dir(),
                        "demo-0")
                .start();
        try {
            assertThat(logs.getInputStream().read()).isEqualTo('x');
            logs.getInputStream().close();
            assertThat(logs.waitFor(30, TimeUnit.SECONDS)).isTrue();
            assertThat(logs.exitValue()).isZero();
        } finally {
            logs.destroyForcibly();
            state.markDown();
            api.stop(0);
        }
    }
}
