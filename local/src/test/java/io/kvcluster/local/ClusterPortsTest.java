package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.local.PortTable.Pair;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No operator runs: each KvCluster's Service selects one {@link TinyPod}, which responds with its name. */
@Tag("tier2")
class ClusterPortsTest {
    private static final ClusterName EAST = new ClusterName("default", "east");
    private static final ClusterName WEST = new ClusterName("default", "west");

    @TempDir
    Path folder;

    private final List<String> messages = new ArrayList<>();

    @Test
    void linkedClusterGetsItsPortsBackWhenItIsRecreated() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            ClusterPorts ports = ClusterPorts.open(tiny.cluster, List.of(EAST, WEST), messages::add);
            Pair east = ports.portsOf(EAST).orElseThrow();
            Pair west = ports.portsOf(WEST).orElseThrow();
            create(tiny, "east", link("Primary", west));
            create(tiny, "west", link("Secondary", east));
            serve(tiny, "east");
            serve(tiny, "west");
            ports.refresh();
            assertThat(List.of(podAt(east), podAt(west))).containsExactly("east-0", "west-0");

            delete(tiny, "east");
            create(tiny, "other", "{}");
            markReady(tiny, "other");
            ports.refresh();
            assertThat(PortTable.read(folder))
                    .extracting(Pair::owner)
                    .containsExactly(EAST, WEST, new ClusterName("default", "other"));

            create(tiny, "east", link("Secondary", west));
            ports.refresh();
            assertThat(podAt(east)).isEqualTo("east-0");
        }
    }

    @Test
    void firstPortsMoveToAReadyClusterWhenAnUnlinkedOwnerIsDeleted() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            ClusterPorts ports = ClusterPorts.open(tiny.cluster, List.of(EAST), messages::add);
            Pair first = ports.portsOf(EAST).orElseThrow();
            create(tiny, "east", "{}");
            create(tiny, "west", "{}");
            serve(tiny, "west");
            ports.refresh();
            assertThat(ports.portsOf(WEST)).isEmpty();

            markReady(tiny, "west");
            ports.refresh();
            Pair second = ports.portsOf(WEST).orElseThrow();
            assertThat(second.http()).isNotEqualTo(first.http());

            delete(tiny, "east");
            ports.refresh();
            assertThat(List.of(podAt(first), podAt(second))).containsOnly("west-0");
            assertThat(messages)
                    .last()
                    .isEqualTo("Ports " + first.http() + " and " + first.grpc() + " now lead to west.");
        }
    }

    @Test
    void linksFollowThePortsOfANewRun() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            ClusterPorts ports = ClusterPorts.open(tiny.cluster, List.of(WEST, EAST), messages::add);
            create(tiny, "east", link("Primary", ports.portsOf(WEST).orElseThrow()));
            create(tiny, "west", "{link: {role: Secondary, address: 'east.example:50051'}}");
            ports.refresh();
        }
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            ClusterPorts ports = ClusterPorts.open(tiny.cluster, List.of(), messages::add);

            assertThat(ports.mainClusters()).containsExactly(WEST, EAST);
            assertThat(address(tiny, "east")).isEqualTo("localhost:" + tiny.cluster.grpcPort());
            assertThat(address(tiny, "west")).isEqualTo("east.example:50051");
        }
    }

    @Test
    void defaultAddressesOfAManifestAreTranslated() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            ClusterPorts ports = ClusterPorts.open(tiny.cluster, List.of(EAST, WEST), messages::add);
            List<ObjectNode> example =
                    Json.parseYamlDocuments(Files.readString(Path.of("../examples/two-regions.yaml")));

            example.forEach(ports.fromDefaults(2)::translate);

            assertThat(example)
                    .extracting(object -> Json.text(object, "spec", "link", "address"))
                    .containsExactly(
                            "localhost:" + ports.portsOf(WEST).orElseThrow().grpc(),
                            "localhost:" + ports.portsOf(EAST).orElseThrow().grpc());
        }
    }

    @Test
    void httpsAndCredentialsFollowTheClientAuthMode() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            ClusterPorts ports = ClusterPorts.open(tiny.cluster, List.of(EAST), messages::add);
            Path credentials = AdminCredentials.directory(folder, EAST);
            create(tiny, "east", "{}");
            serve(tiny, "east");
            tiny.create(BuiltInKinds.SECRET, "{metadata: {name: east-admin}, stringData: {token: first}}");
            ports.refresh();
            assertThat(ports.portsOf(EAST).orElseThrow().https()).isZero();
            assertThat(credentials).doesNotExist();

            reportClientAuth(tiny, "Required");
            ports.refresh();
            String https =
                    "http://localhost:" + PortTable.read(folder).getFirst().https() + "/name";
            assertThat(TinyCluster.get(https)).isEqualTo("east-0");
            assertThat(credentials.resolve("token")).hasContent("first");

            tiny.cluster.resources().delete(BuiltInKinds.SECRET, "default", "east-admin", DeleteOptions.DEFAULT);
            tiny.create(BuiltInKinds.SECRET, "{metadata: {name: east-admin}, stringData: {token: second}}");
            ports.refresh();
            assertThat(credentials.resolve("token")).hasContent("second");

            reportClientAuth(tiny, "Disabled");
            ports.refresh();
            assertThat(PortTable.read(folder).getFirst().https()).isZero();
            assertThatThrownBy(() -> TinyCluster.get(https)).isInstanceOf(IOException.class);
            assertThat(credentials).doesNotExist();
        }
    }

    @Test
    void aBusyHttpsPortIsReplacedByAFreeOne() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                LocalCluster cluster = LocalCluster.start(LocalConfig.of(
                        folder,
                        new LocalConfig.Ports(0, 0, 0, taken.getLocalPort(), 0),
                        List.of(),
                        OperatorLauncher.NONE))) {
            ExposedService ports = cluster.openPorts(0);
            ports.https.open(messages::add);
            assertThat(ports.https.port()).isNotIn(0, taken.getLocalPort());
            assertThat(messages).singleElement().asString().contains("port " + taken.getLocalPort(), "--https-port");
        }
    }

    @Test
    void furtherPairsFollowThePortOptions() {
        assertThat(LocalConfig.Ports.DEFAULT.pair(1)).isEqualTo(new LocalConfig.Ports(16443, 8081, 50061, 8444, 6380));
        assertThat(new LocalConfig.Ports(1, 0, 6000, 0, 0).pair(2)).isEqualTo(new LocalConfig.Ports(1, 0, 6020, 0, 0));
        assertThatThrownBy(() -> new LocalConfig.Ports(0, 0, 65530, 0, 0).pair(1))
                .hasMessageContaining("grpc port 65540");
    }

    private static String link(String role, Pair other) {
        return "{link: {role: " + role + ", address: 'localhost:" + other.grpc() + "'}}";
    }

    private static void create(TinyCluster tiny, String name, String spec) throws IOException {
        tiny.create(
                tiny.cluster.kvClusterKind(),
                "{apiVersion: kvcluster.io/v1beta1, kind: KvCluster, metadata: {name: " + name + "}, spec: " + spec
                        + "}");
    }

    private static void serve(TinyCluster tiny, String name) throws IOException {
        tiny.createStatefulSet(name, 1, "Parallel");
        tiny.create(BuiltInKinds.SERVICE, """
                metadata: {name: %1$s, labels: {kvcluster.io/cluster: %1$s}}
                spec: {selector: {app: %1$s}, ports: [{name: http, port: 8080}, {name: https, port: 8443, targetPort: 8080}]}
                """.formatted(name));
        tiny.awaitReady(name + "-0");
    }

    private static void markReady(TinyCluster tiny, String name) {
        tiny.cluster
                .resources()
                .edit(
                        tiny.cluster.kvClusterKind(),
                        "default",
                        name,
                        "status",
                        TinyCluster.AS_TEST,
                        object -> Json.child(object, "status").put("phase", "Ready"));
    }

    private static void reportClientAuth(TinyCluster tiny, String mode) {
        tiny.cluster
                .resources()
                .edit(
                        tiny.cluster.kvClusterKind(),
                        "default",
                        "east",
                        "status",
                        TinyCluster.AS_TEST,
                        object -> object.withObject("/status/security").put("clientAuth", mode));
    }

    private static void delete(TinyCluster tiny, String name) {
        tiny.cluster.resources().delete(tiny.cluster.kvClusterKind(), "default", name, DeleteOptions.DEFAULT);
    }

    private static String address(TinyCluster tiny, String name) {
        return Json.text(
                tiny.cluster.resources().get(tiny.cluster.kvClusterKind(), "default", name), "spec", "link", "address");
    }

    private static String podAt(Pair pair) throws Exception {
        return TinyCluster.get("http://localhost:" + pair.http() + "/name");
    }
}
