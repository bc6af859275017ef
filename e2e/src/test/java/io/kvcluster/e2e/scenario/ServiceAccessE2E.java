package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.kvcluster.client.cli.KvMain;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that reach a Service or one forwarded port, but not the pods. */
@Scenario
@Tag(Scenario.TIER_2)
final class ServiceAccessE2E {
    private static final int KEYS = 12;

    private final Target target;

    @TempDir
    Path directory;

    ServiceAccessE2E(Target target) {
        this.target = target;
    }

    @Test
    void everyWriteAndEveryCommandWorksThroughAFollower() throws IOException {
        Cluster cluster = new Cluster(target, "behind");
        cluster.apply(Spec.of(target)
                .with("partitions", 8)
                .with("mode", "SingleLeader")
                .with("quorums", Map.of("write", 3)));
        cluster.awaitSettled();
        String leader = cluster.awaitLeader();
        NodeClient follower = cluster.nodes().stream()
                .filter(node -> !node.name().equals(leader))
                .findFirst()
                .orElseThrow();
        await("the follower refuses writes")
                .atMost(target.patience())
                .until(() -> follower.put("direct", "value", ""), response -> response.status() == 403);

        for (Pod pod : cluster.pods()) {
            writeThroughLeaderService(cluster, pod);
        }
        assertThat(follower.put("direct", "value", "").status()).isEqualTo(403);

        // Bound but not listening: connections to it are refused.
        try (Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            List<String> connection = new ArrayList<>(
                    List.of("--server", follower.address().grpc().toString()));
            cluster.podNames()
                    .forEach(pod ->
                            connection.addAll(List.of("--forward", pod + "=127.0.0.1:" + closed.getLocalPort())));
            runCommands(connection);
        }
        cluster.delete();
    }

    private void runCommands(List<String> connection) throws IOException {
        kv(connection, "put", "one", "1");
        kv(connection, "put", "two", "2", "--if-absent");
        kv(connection, "delete", "one");
        Path batch = Files.writeString(
                directory.resolve("batch.jsonl"), "{\"op\":\"put\",\"key\":\"three\",\"value\":\"3\"}\n");
        kv(connection, "batch", batch.toString());
        kv(connection, "delete", "--prefix", "direct");
        Path export = directory.resolve("export.jsonl");
        kv(connection, "export", export.toString());
        assertThat(Files.readAllLines(export))
                .hasSize(KEYS + 2)
                .contains("{\"key\":\"two\",\"value\":\"2\"}", "{\"key\":\"three\",\"value\":\"3\"}");
        String acknowledged = directory.resolve("acknowledged.jsonl").toString();
        kv(connection, "import", export.toString(), "--acked", acknowledged);
        kv(connection, "repair");
        kv(connection, "verify", "--equal");
        kv(connection, "verify", "--acked", acknowledged, "--replicas");
    }

    /** Writes to the ports of the pod that the Service names, as kube-proxy would. */
    private void writeThroughLeaderService(Cluster cluster, Pod pod) throws IOException {
        Service service = target.client()
                .services()
                .inNamespace(target.namespace())
                .withName(cluster.name() + "-leader")
                .require();
        assertThat(pod.getMetadata().getLabels())
                .containsAllEntriesOf(service.getSpec().getSelector());
        PodAddress own = target.reach(pod);
        int http = targetPort(service, pod, PodAddress.HTTP_PORT);
        int grpc = targetPort(service, pod, PodAddress.GRPC_PORT);
        if (own.httpPort() == PodAddress.HTTP_PORT) {
            write(new PodAddress(own.host(), http, grpc));
            return;
        }
        PodResource resource = target.client().pods().resource(pod);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (LocalPortForward toHttp = resource.portForward(http, loopback, 0);
                LocalPortForward toGrpc = resource.portForward(grpc, loopback, 0)) {
            write(new PodAddress(loopback.getHostAddress(), toHttp.getLocalPort(), toGrpc.getLocalPort()));
        }
    }

    private static int targetPort(Service service, Pod pod, int port) {
        String name = service.getSpec().getPorts().stream()
                .filter(each -> each.getPort() == port)
                .findFirst()
                .orElseThrow()
                .getTargetPort()
                .getStrVal();
        return pod.getSpec().getContainers().getFirst().getPorts().stream()
                .filter(each -> name.equals(each.getName()))
                .findFirst()
                .orElseThrow()
                .getContainerPort();
    }

    private static void write(PodAddress address) {
        NodeClient http = new NodeClient("leader Service", address);
        // A plain stub does not follow NOT_LEADER.
        ManagedChannel channel = ManagedChannelBuilder.forAddress(address.host(), address.grpcPort())
                .usePlaintext()
                .build();
        try {
            for (int i = 0; i < KEYS; i++) {
                assertThat(http.delete("key-" + i, "").status()).isEqualTo(200);
                assertThat(http.put("key-" + i, "http", "").status()).isEqualTo(200);
                PutRequest put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key-" + i))
                        .setValue(ByteString.copyFromUtf8("grpc"))
                        .build();
                assertThat(KvServiceGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(10, TimeUnit.SECONDS)
                                .put(put)
                                .getVersion())
                        .isNotZero();
                assertThat(http.get("key-" + i, "consistency=strong").value()).isEqualTo("grpc");
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static void kv(List<String> connection, String... arguments) {
        StringWriter output = new StringWriter();
        String[] all = Stream.concat(Stream.of(arguments), connection.stream()).toArray(String[]::new);
        int code = KvMain.run(new PrintWriter(output), new PrintWriter(output), all);
        assertThat(code).as("kv %s: %s", List.of(arguments), output).isZero();
    }
}
