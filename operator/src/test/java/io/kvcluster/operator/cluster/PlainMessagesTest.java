package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.kvcluster.operator.nodeadmin.LoopbackAdmin;
import io.kvcluster.operator.nodeadmin.NodeAdmin;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.nodeadmin.Publication;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.RingRecord;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClientService;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Provokes the common failures with the real clients. Their messages reach events and the status, so they must have no library's text. */
class PlainMessagesTest {
    private static final Pattern LIBRARY_TEXT = Pattern.compile(
            "Exception|\\b(java|io|com)\\.[a-z0-9]+\\.|Status\\{|cause=|[A-Z]{4,}_[A-Z]{4,}|UNAVAILABLE|INTERNAL|(?i:http2|netty)"
                    + "|Failure executing|Operation: \\[|Cannot deserialize|<html>|\\bnull\\b");
    private static final NodeTarget NODE = new NodeTarget("demo-0", "uid-demo-0", "127.0.0.1");

    private final FakeKubernetes world = FakeKubernetes.settled("{}");

    @Test
    void aPortThatRefusesConnections() throws IOException {
        try (Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            assertPlain(failedCalls(closed.getLocalPort()), "did not respond", "the node is unreachable");
        }
    }

    @Test
    void aProxyThatRespondsWithAnErrorPage() throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(502, 0);
                exchange.getResponseBody().write("<html>Bad Gateway</html>".getBytes(StandardCharsets.UTF_8));
            }
        });
        proxy.start();
        try {
            assertPlain(
                    failedCalls(proxy.getAddress().getPort()),
                    "HTTP status 502",
                    "did not acknowledge the ring: the node");
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void aPodTemplateOfTheWrongType() {
        assertPlain(
                SpecRules.problems(
                        "demo",
                        FakeKubernetes.spec("{podTemplate: {spec: {containers: [{name: a, env: {b: c}}]}}}"),
                        null),
                "spec.podTemplate.spec.containers[0].env has the wrong type");
    }

    @Test
    void aRingThatIsNoJson() {
        assertPlain(
                List.of(((RingRecord.Unreadable)
                                world.ringText("{\"epoch\": ").observe().record())
                        .why()),
                "cannot parse the ring JSON");
    }

    private static void assertPlain(List<String> messages, String... expected) {
        assertThat(String.join("\n", messages))
                .doesNotContainPattern(LIBRARY_TEXT)
                .contains(expected);
    }

    /** Returns the messages of a write to the API server, a ring push and a backup call, which all go to this port. */
    private List<String> failedCalls(int port) {
        ClusterKey key = ClusterKey.of(world.cluster());
        try (NodeAdmin nodes = LoopbackAdmin.connect(key, NODE, port);
                KubernetesClient client = new KubernetesClientBuilder()
                        .withConfig(new ConfigBuilder(Config.empty())
                                .withMasterUrl("http://127.0.0.1:" + port)
                                .withRequestRetryBackoffLimit(0)
                                .build())
                        .build()) {
            DecisionRecorder decisions = new DecisionRecorder(
                    client, () -> FakeKubernetes.NOW, new OperatorMetrics(new PrometheusRegistry()));
            List<Step> steps = List.of(
                    new Step.Create(ClientService.desired(world.cluster(), false), 0),
                    new Step.PushRing(new Publication(world.ring(), Map.of(), Map.of()), List.of(NODE)));
            List<Wait> waits = new StepRunner(client, nodes, decisions, () -> FakeKubernetes.CLUSTER_ID)
                    .run(world.cluster(), steps, () -> new StepRunner.Recheck(world.observe(), Plan.NOTHING));
            assertThat(waits).hasSize(2);
            return List.of(
                    waits.getFirst().message(),
                    waits.getLast().message(),
                    nodes.backupService(NODE)
                            .planRestore(PlanRestoreRequest.getDefaultInstance())
                            .toString());
        }
    }
}
