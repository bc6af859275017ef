package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.kvcluster.client.FakeAccess;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.security.Credentials;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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

    @TempDir
    private Path directory;

    private final FakeAccess access = new FakeAccess();
    private final Map<String, String> environment = new HashMap<>();
    private final List<HttpServer> operators = new ArrayList<>();
    private FakeCluster cluster = FakeCluster.onLoopback(2);

    @BeforeEach
    void install() throws IOException {
        // The addresses that the nodes advertise are unreachable from outside the cluster.
        cluster.nodes().forEach(node -> node.advertiseAddress("127.24.9.9:1"));
        Files.copy(PLUGIN, script("kubectl-kv", ""), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        script("kv", """
                { echo "$*"; env; } >> "$(dirname "$0")/kv-input"
                exec '%s' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' %s "$@"
                """.formatted(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        System.getProperty("java.class.path"),
                        KvMain.class.getName()));
        String forwards = cluster.nodes().stream()
                .map(node -> "*\" pod/" + node.name() + " \"*) port="
                        + cluster.seed(cluster.nodes().indexOf(node)).port() + " ;;")
                .collect(Collectors.joining("\n"));
        script("kubectl", """
                echo "$*" >> "%1$s/asked"
                case " $* " in
                *" get kvclusters.kvcluster.io/shop "*) echo '{"spec": {"backup": {"volume": {"claimName": "nfs"}}}}' ;;
                *" get kvclusters.kvcluster.io/west "* | *" patch kvclusters.kvcluster.io/west "*)
                    echo '{"metadata": {"name": "west", "uid": "u1"}, "status": {"link": {"id": "0a", "role": "Secondary"}}}' ;;
                *" get kvclusters.kvcluster.io/secret "*) echo 'Error from server (Forbidden)' >&2; exit 1 ;;
                *" get kvclusters.kvcluster.io/"*) ;;
                *" create token "*) echo "token-of-${!#}" ;;
                *" create "*) tee "%1$s/created" ;;
                *" get kvclusters "*) echo shop ;;
                *" get pods "*=nope,* | *" get pods "*=idle,* | *" get kvcluster nope "*) ;;
                *" get pods "*=kvcluster-operator*) cat "%1$s/operators" ;;
                *"jsonpath={.metadata.namespace} "*) echo team ;;
                *" get pods "*) echo %2$s ;;
                **"{.status.security.clientAuth}"*) cat "%1$s/mode" 2>/dev/null || true ;;
                    " get secret shop-admin "*) cat "%1$s/secret" 2>/dev/null || { echo Forbidden >&2; exit 1; } ;;
                    " config view "*) echo team ;;
                    " get kvcluster "*) echo "shop Ready" ;;
                *" patch "*) echo patched ;;
                *" port-forward "*)
                    case " $* " in
                    %3$s
                    *" pod/operator-"*) all=$*; port=${all##*operator-}; port=${port%% *} ;;
                    esac
                    echo $$ >> "%1$s/forwards"
                    echo "Forwarding from 127.0.0.1:$port -> 50051"
                    exec sleep 600 ;;
                esac
                """.formatted(
                directory, cluster.nodes().stream().map(FakeNode::name).collect(Collectors.joining(" ")), forwards));
    }

    @AfterEach
    void close() {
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
                .contains("--context=lab port-forward --address 127.0.0.1 --namespace prod pod/fake-1 :50051");
        List<String> forwards = Files.readAllLines(directory.resolve("forwards"));
        assertThat(forwards).hasSize(4);
        assertThat(forwards.stream().map(Long::valueOf).flatMap(pid -> ProcessHandle.of(pid).stream()))
                .noneMatch(ProcessHandle::isAlive);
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
    void passesTheAdminSecretOnlyThroughAPipe() throws Exception {
        protect();
        Credentials admin = access.newUser();
        Files.writeString(directory.resolve("secret"), CredentialCommandsTest.secret(admin));
        environment.put("secret", "exported by the caller");

        Run status = run("status", "--timeout=60s");
        assertThat(status.code()).as(status.text()).isZero();
        assertThat(status.text()).contains("2 of 2 up");
        assertThat(directory.resolve("kv-input"))
                .content()
                .contains("--server")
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
        assertThat(run("ring").text()).contains("Secret shop-admin cannot be read: Forbidden", "--credentials DIR");
    }

    private void protect() throws IOException {
        cluster.close();
        cluster = FakeCluster.protectedBy(access, 2);
        install();
        Files.writeString(directory.resolve("mode"), "Required");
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
        script("kv", "echo $$; kill -s TERM $PPID; exec sleep 90");
        Run repair = run("repair");
        assertThat(repair.code()).isEqualTo(143);
        assertThat(ProcessHandle.of(Long.parseLong(repair.text().strip()))).isEmpty();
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
        return plugin;
    }

    private Path script(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/bash\n" + text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
