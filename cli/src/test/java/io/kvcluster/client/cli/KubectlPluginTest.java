package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.kvcluster.client.FakeAccess;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.security.Credentials;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bin/kubectl-kv} against a stub kubectl with one cluster, whose pods are fake nodes. */
@Tag("tier2")
class KubectlPluginTest {
    private static final Path PLUGIN = Path.of("../bin/kubectl-kv");
    private static final Duration PATIENCE = Duration.ofSeconds(50);

    @TempDir
    private Path directory;

    private final FakeAccess access = new FakeAccess();
    private final Map<String, String> environment = new HashMap<>();
    private final List<HttpServer> operators = new ArrayList<>();
    private final List<Socket> closedPorts = new ArrayList<>();
    private FakeCluster cluster = FakeCluster.onLoopback(2);

    @BeforeEach
    void install() throws IOException {
        // The addresses that the nodes advertise are unreachable from outside the cluster.
        List<Integer> ports = IntStream.range(0, cluster.nodes().size())
                .mapToObj(node -> cluster.seed(node).port())
                .toList();
        for (int node = 0; node < ports.size(); node++) {
            Socket closed = new Socket();
            closedPorts.add(closed);
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            cluster.relocate(node, "127.0.0.1:" + closed.getLocalPort());
        }
        listPods("True", "True");
        Files.copy(PLUGIN, script("kubectl-kv", ""), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        script("kv", """
                { echo "$*"; env; } >> "$(dirname "$0")/kv-input"
                exec '%s' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -cp '%s' %s "$@"
                """.formatted(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        System.getProperty("java.class.path"),
                        KvMain.class.getName()));
        String forwards = cluster.nodes().stream()
                .map(node -> "*\" pod/" + node.name() + " \"*) port="
                        + ports.get(cluster.nodes().indexOf(node)) + " ;;")
                .collect(Collectors.joining("\n"));
        script("kubectl", """
                echo "$*" >> "%1$s/asked"
                case " $* " in
                *" get kvclusters.kvcluster.io/shop "*)
                    echo '{"spec": {"backup": {"volume": {"claimName": "nfs"}}}, "status": {'"$(cat "%1$s/status" 2>/dev/null)"'}}' ;;
                *" get kvclusters.kvcluster.io/idle "*) echo '{}' ;;
                *" get kvclusters.kvcluster.io/west "* | *" patch kvclusters.kvcluster.io/west "*)
                    echo '{"metadata": {"name": "west", "uid": "u1"}, "status": {"link": {"id": "0a", "role": "Secondary"}}}' ;;
                *" get kvclusters.kvcluster.io/secret "*) echo 'Error from server (Forbidden)' >&2; exit 1 ;;
                *" get kvclusters.kvcluster.io/"*) ;;
                *" create token "*" -- "*) echo 'error: exactly one NAME is required, got 0' >&2; exit 1 ;;
                *" create token "*) echo "token-of-${!#}" ;;
                *" create "*) tee "%1$s/created" ;;
                *" get kvclusters "*) echo shop ;;
                *" get pods "*=nope,* | *" get pods "*=idle,*) echo '{"items": []}' ;;
                *" get pods "*=kvcluster-operator*) cat "%1$s/operators" ;;
                *"jsonpath={.metadata.namespace} "*) echo team ;;
                *" get pods "*) cat "%1$s/pods" ;;
                *" get secrets/"*) all=$*; name=${all##*secrets/}
                    cat "%1$s/${name%%%% *}" 2>/dev/null || { echo Forbidden >&2; exit 1; } ;;
                *" config view "*) echo '{"contexts": [{"context": {"namespace": "team"}}]}' ;;
                *" get kvcluster "*) echo "shop Ready" ;;
                *" patch "*) echo patched ;;
                *" port-forward "*)
                    case " $* " in
                    %2$s
                    *" pod/operator-"*) all=$*; port=${all##*operator-}; port=${port%% *} ;;
                    esac
                    echo $$ >> "%1$s/forwards"
                    echo "Forwarding from 127.0.0.1:$port -> 50051"
                    exec sleep 600 ;;
                esac
                """.formatted(directory, forwards));
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : closedPorts) {
            socket.close();
        }
        operators.forEach(server -> server.stop(0));
        cluster.close();
    }

    @Test
    void forwardsPortsToEveryNodeAndStopsThemOnExit() throws Exception {
        Run status = run("status", "-n", "prod", "--timeout=60s");
        assertThat(status.code()).as(status.text()).isZero();
        assertThat(status.text()).contains("shop Ready").contains("2 of 2 up");
        Run repair = run("repair", "--no-wait", "--timeout", "60s", "--context=lab", "-n", "prod", "shop");
        assertThat(repair.text()).contains("started on 2 of 2 nodes");
        assertThat(Files.readString(directory.resolve("asked")))
                .contains("--context=lab --namespace=prod port-forward --address=127.0.0.1 pod/fake-1 :50051");
        assertThat(directory.resolve("forwards")).content().hasLineCount(4);
        assertThat(runningForwards()).isEmpty();
    }

    @Test
    void dataCommandsUseTheApplicationSecretAndAReadyPod() throws Exception {
        protect();
        listPods("False", "True");
        Credentials application = access.newUser();
        Files.writeString(directory.resolve("shop-app"), CredentialCommandsTest.secret(application));
        byte[] value = {0, (byte) 0xff, '\n', 0x1b};
        Files.write(directory.resolve("in"), value);

        Run put = run("put", "--timeout", "60s", "--context", "lab", "shop", "-n", "prod", "--file", "-", "--", "-n");
        assertThat(put.code()).as(put.text()).isZero();
        Path read = directory.resolve("read");
        ProcessBuilder get = plugin("get", "shop", "--timeout=60s", "-nprod", "--", "-n")
                .redirectErrorStream(false)
                .redirectOutput(read.toFile());
        assertThat(get.start().waitFor()).isZero();
        assertThat(read).hasBinaryContent(value);
        assertThat(run("get", "shop", "missing", "--detailed-exit-codes", "--timeout=60s")
                        .code())
                .isEqualTo(4);

        assertThat(directory.resolve("asked"))
                .content()
                .contains("--context=lab --namespace=prod get secrets/shop-admin", "pod/fake-1")
                .doesNotContain("pod/fake-0");
        assertThat(Files.readString(directory.resolve("asked")) + Files.readString(directory.resolve("kv-input")))
                .doesNotContain(application.token().orElseThrow().reveal());
        assertThat(runningForwards()).isEmpty();
    }

    @Test
    void ownCredentialsOverrideTheSecrets() throws Exception {
        protect();
        Path own = FakeAccess.write(directory.resolve("own"), access.newUser());
        Run put = run("put", "shop", "k", "v", "--timeout=60s", "--credentials", own.toString());
        assertThat(put.code()).as(put.text()).isZero();
        assertThat(directory.resolve("asked")).content().doesNotContain("secrets");
    }

    @Test
    @Timeout(120)
    void aWatchMovesToAnotherPodAndItsTunnelEndsWithSigkill() throws Exception {
        Process watch = plugin("watch", "shop", "k", "--timeout=60s")
                .redirectOutput(directory.resolve("out").toFile())
                .start();
        try {
            await().atMost(PATIENCE)
                    .until(() -> Files.readString(directory.resolve("out")).contains("synced"));
            cluster.kill(0);
            await().atMost(PATIENCE)
                    .until(() -> Files.readString(directory.resolve("out")).contains("reconnected"));
            assertThat(directory.resolve("asked")).content().contains("pod/fake-0", "pod/fake-1");
            assertThat(runningForwards()).isNotEmpty();
        } finally {
            watch.destroyForcibly();
        }
        await().atMost(PATIENCE).until(() -> runningForwards().isEmpty());
    }

    @Test
    void lockLeavesItsCommandTheOptionsAndVariables() throws Exception {
        environment.put("cluster", "mine");
        Run lock = run(
                "lock",
                "shop",
                "--ttl",
                "1m",
                "--timeout=60s",
                "job",
                "sh",
                "-c",
                "echo $cluster $1 $2; exit 7",
                "sh",
                "-n",
                "x");
        assertThat(lock).isEqualTo(new Run(7, "mine -n x\n"));
        assertThat(run("lock", "nope", "job", "true").code()).isEqualTo(125);
    }

    @Test
    void usageErrorsComeBeforeAnyRequestToKubernetes() throws Exception {
        assertThat(run("keys").text()).contains("CLUSTER is missing");
        assertThat(run("get", "greeting")).satisfies(run -> {
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.text()).contains("KEY is missing", "kubectl kv get CLUSTER");
        });
        assertThat(run("incr", "--help").text()).contains("kubectl kv increment CLUSTER", "--by");
        assertThat(directory.resolve("asked")).doesNotExist();
    }

    private void listPods(String... ready) throws IOException {
        Files.writeString(
                directory.resolve("pods"),
                IntStream.range(0, ready.length)
                        .mapToObj(node -> """
                        {"metadata": {"name": "fake-%d"},
                         "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}]}}
                        """.formatted(node, ready[node]))
                        .collect(Collectors.joining(",", "{\"items\": [", "]}")));
    }

    private List<ProcessHandle> runningForwards() throws IOException {
        return Files.readAllLines(directory.resolve("forwards")).stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .toList();
    }

    @Test
    void restoreCreatesTheClusterThroughKubectl() throws Exception {
        Run restore = run("restore", "shop", "--name=copy", "--no-wait", "-n", "prod", "--context=lab");
        assertThat(restore.code()).as(restore.text()).isZero();
        assertThat(directory.resolve("asked"))
                .content()
                .contains("--context=lab --namespace=prod create --validate=strict");
        assertThat(directory.resolve("created"))
                .content()
                .contains("\"restore\":{\"volume\":{\"claimName\":\"nfs\"},\"cluster\":\"shop\"}");
        Run forbidden = run("backup", "secret", "--context=lab");
        assertThat(forbidden.code()).isEqualTo(1);
        assertThat(forbidden.text()).contains("Error from server (Forbidden)");
    }

    @Test
    void promotePatchesOnlyItsOwnClusterThroughKubectl() throws Exception {
        Run promote = run("promote", "west", "--confirm", "--no-wait", "-n", "prod", "--context=lab");

        assertThat(promote.code()).as(promote.text()).isZero();
        assertThat(Files.readAllLines(directory.resolve("asked")))
                .hasSize(2)
                .last()
                .isEqualTo("--context=lab --namespace=prod patch kvclusters.kvcluster.io/west --type=merge --patch="
                        + "{\"spec\":{\"link\":null},\"metadata\":{\"uid\":\"u1\",\"annotations\":{\"kvcluster.io/unlink\":\"0a\"}}}"
                        + " --output=json");
    }

    @Test
    void keepsTheAdminSecretOutOfArgumentsAndTheEnvironment() throws Exception {
        protect();
        Credentials admin = access.newUser();
        Files.writeString(directory.resolve("shop-admin"), CredentialCommandsTest.secret(admin));
        environment.put("secret", "exported by the caller");

        Run status = run("status", "--timeout=60s");
        assertThat(status.code()).as(status.text()).isZero();
        assertThat(status.text()).contains("2 of 2 up");
        assertThat(directory.resolve("kv-input"))
                .content()
                .contains("status")
                .doesNotContain(admin.token().orElseThrow().reveal(), "\"data\"");
    }

    @Test
    void usesOwnCredentialsIfTheSecretIsUnreadableAndNoneIfTheClusterIsOpen() throws Exception {
        String own =
                FakeAccess.write(directory.resolve("own"), access.newUser()).toString();
        environment.put("KV_CREDENTIALS", own);
        assertThat(run("ring", "--timeout=60s").code()).isZero();

        protect();
        assertThat(run("ring", "--timeout=60s").code()).isZero();
        environment.clear();
        assertThat(run("ring").text()).contains("Secret shop-admin cannot be read", "Forbidden", "--credentials DIR");
    }

    private void protect() throws IOException {
        cluster.close();
        cluster = FakeCluster.protectedBy(access, 2);
        install();
        Files.writeString(
                directory.resolve("status"),
                "\"security\": {\"clientAuth\": \"Required\"}, \"binding\": {\"name\": \"shop-app\"}");
    }

    @Test
    void planUsesTheOperatorThatManagesTheCluster() throws Exception {
        operator(503, "{\"detail\": \"this operator replica is a standby\"}");
        operator(404, "{\"detail\": \"no such cluster\"}");
        assertThat(run("plan").text()).contains("is a standby", "no such cluster");

        operator(200, "{\"partitions\": 64}");
        Run plan = run("plan");
        assertThat(plan.code()).as(plan.text()).isZero();
        assertThat(plan.text()).contains("0 of 64 partitions move").doesNotContain("standby");
    }

    @Test
    @Timeout(120)
    void consolePrintsALoginUrlOfTheLeaderAndForwardsItsPort() throws Exception {
        operator(503, "{\"detail\": \"this operator replica is a standby\"}");
        assertThat(run("console").text()).contains("no operator pod serves team/shop", "is a standby");

        operator(200, "{}");
        int port = operators.getLast().getAddress().getPort();
        Process console = plugin("console").start();
        try (BufferedReader out = console.inputReader()) {
            assertThat(out.readLine()).startsWith("Open this URL");
            assertThat(out.readLine())
                    .isEqualTo(
                            "http://127.0.0.1:%1$d/console#team%%2Fshop&token=token-of-console-%1$d".formatted(port));
            assertThat(directory.resolve("asked"))
                    .content()
                    .contains("create token --namespace system --audience kvcluster.io/console")
                    .doesNotContain("token-of-");
            assertThat(console.isAlive()).isTrue();
        } finally {
            console.destroy();
        }
        assertThat(console.waitFor()).isEqualTo(143);
    }

    private void operator(int status, String body) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String authorization = "Bearer token-of-console-" + server.getAddress().getPort();
        server.createContext("/clusters/team/shop", exchange -> {
            try (exchange) {
                boolean valid =
                        authorization.equals(exchange.getRequestHeaders().getFirst("Authorization"));
                exchange.sendResponseHeaders(valid ? status : 401, 0);
                exchange.getResponseBody().write((valid ? body : "{}").getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        operators.add(server);
        Files.write(
                directory.resolve("operators"),
                operators.stream()
                        .map(each -> "system operator-%1$d console-%1$d"
                                .formatted(each.getAddress().getPort()))
                        .toList());
    }

    @Test
    @Timeout(60)
    void sigtermStopsTheRunningCommand() throws Exception {
        operator(200, "{}");
        script("kv", "echo $$; kill -s TERM $PPID; exec sleep 90");
        Run plan = run("plan");
        assertThat(plan.code()).isEqualTo(143);
        assertThat(ProcessHandle.of(Long.parseLong(plan.text().strip()))).isEmpty();
    }

    @Test
    void restartPatchesPodTemplate() throws Exception {
        Run restart = run("restart");
        assertThat(restart.code()).as(restart.text()).isZero();
        assertThat(Files.readString(directory.resolve("asked")))
                .contains("patch kvcluster shop --type merge")
                .containsPattern("podTemplate.*annotations.*restarted-at\":\"20");
        assertThat(run("swap").code()).isEqualTo(2);
        assertThat(run("ring", "a", "b").text()).contains("expected one cluster name, but got a and b");
    }

    @Test
    void distinguishesMissingClusterFromClusterWithoutPods() throws Exception {
        Run missing = run("status", "nope");
        assertThat(missing.code()).isEqualTo(1);
        assertThat(missing.text()).contains("KvCluster nope was not found in namespace team");
        assertThat(run("status", "idle").text()).contains("cluster idle has no running pod");
    }

    @Test
    void undoDoesNotTakeTheClustersNameForTheKey() throws Exception {
        assertThat(run("undo", "shop", "--confirm")).satisfies(run -> {
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.text()).contains("KEY is missing");
        });
    }

    @Test
    void theFlagsOfUndoDoNotTakeTheNextArgument() throws Exception {
        assertThat(run("undo", "--include-ttl", "shop").text()).contains("KEY is missing");
        assertThat(run("undo", "--dry-run", "shop").text()).contains("KEY is missing");
    }

    private record Run(int code, String text) {}

    private Run run(String... arguments) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        int code = plugin(arguments).redirectOutput(out.toFile()).start().waitFor();
        return new Run(code, Files.readString(out));
    }

    private ProcessBuilder plugin(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(directory.resolve("kubectl-kv").toString()));
        command.addAll(Arrays.asList(arguments));
        ProcessBuilder plugin = new ProcessBuilder(command).redirectErrorStream(true);
        plugin.environment().merge("PATH", directory.toString(), (path, mine) -> mine + ":" + path);
        plugin.environment().putAll(environment);
        plugin.environment().put("KUBECONFIG", directory.resolve("kubeconfig").toString());
        Path in = directory.resolve("in");
        return Files.exists(in) ? plugin.redirectInput(in.toFile()) : plugin;
    }

    private Path script(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/bash\n" + text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
