package io.kvcluster.e2e.tracing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.tracing.OtlpReceiver.Span;
import io.kvcluster.local.LocalCluster;
import io.kvcluster.local.LocalConfig;
import io.kvcluster.local.OperatorLauncher;
import io.kvcluster.node.NodeMain;
import io.kvcluster.operator.OperatorMain;
import io.kvcluster.proto.admin.AddressHint;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.PushRingRequest;
import io.kvcluster.proto.admin.PushRingResponse;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.resolver.ConflictResolver;
import io.kvcluster.ring.change.RingChange;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Scope;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every key and value in this test contains {@link #SECRET}, which must not appear in any exported byte. */
@Tag(Scenario.TIER_2)
final class TracingAgentE2E {
    private static final String SECRET = "s3cr3t";
    private static final String HOST = "127.90.79.1";
    private static final String HTTP_TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String CLIENT_TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String CALLER = "b7ad6b7169203331";
    private static final int OPERATIONS = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    /** Makes the node log a key. */
    public static final class FailingResolver implements ConflictResolver {
        @Override
        public String name() {
            return "failing";
        }

        @Override
        public byte[] merge(byte[] key, byte[] one, byte[] other) {
            throw new IllegalStateException(new String(one, UTF_8));
        }
    }

    /** An application that runs with the agent and deletes keys inside a span of its own. */
    public static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            try (KvClient client = connect()) {
                var span = GlobalOpenTelemetry.getTracer("application")
                        .spanBuilder("checkout")
                        .startSpan();
                try (Scope _ = span.makeCurrent()) {
                    for (int i = 0; i < OPERATIONS; i++) {
                        var _ = client.delete(ByteString.copyFromUtf8(SECRET + i), RequestOptions.DEFAULT);
                    }
                }
                span.end();
            }
        }
    }

    @Test
    void aNodeExportsRoutesAndJoinsItsCallersButExportsNoKeysOrProbes() throws Exception {
        writeResolverJar();
        try (OtlpReceiver receiver = new OtlpReceiver();
                TracedProcess node = new TracedProcess(NodeMain.class, nodeEnvironment(), receiver, directory)) {
            await().atMost(PATIENCE).until(() -> node.log().contains("event=started"));
            pushRing();
            await().atMost(PATIENCE).until(() -> http(HOST, 8080, "PUT /kv/" + SECRET, SECRET) == 200);

            sendHttpRequests();
            sendGrpcRequests();
            readWithTheApiOnly();
            try (TracedProcess application = new TracedProcess(Application.class, Map.of(), receiver, directory)) {
                assertThat(application.awaitExit()).as(application.log()).isZero();
            }
            node.stop();

            assertThat(node.log()).contains("event=resolver-threw resolver=failing key=" + SECRET);
            assertThat(receiver.raw()).as("logs are exported").contains("event=started");
            assertNotExported(receiver, SECRET, "/health", "/metrics", "/status");
            List<Span> spans = receiver.spans();
            assertThat(spans)
                    .extracting(Span::name)
                    .contains(
                            "PUT /kv/{key}", "GET /kv/{key}", "GET /read/{key}", "GET /kv", "GET /keys", "POST /batch")
                    .contains("kvcluster.v1.KvService/Get", "kvcluster.v1.KvService/Session")
                    .noneMatch(name -> name.contains("Health") || name.contains("ClusterService"));

            Span request = only(spans, HTTP_TRACE, "PUT /kv/{key}");
            assertThat(request.parent()).isEqualTo(CALLER);
            assertThat(only(spans, HTTP_TRACE, "kv put").parent()).isEqualTo(request.id());

            assertJoined(spans, CLIENT_TRACE, CALLER, "kv get");
            Span checkout = spans.stream()
                    .filter(span -> span.name().equals("checkout"))
                    .findFirst()
                    .orElseThrow();
            assertJoined(spans, checkout.trace(), checkout.id(), "kv delete");
        }
    }

    @Test
    @Tag(Scenario.LENGTHY)
    void aNodeExportsNothingAboutTheRequestsOfItsWarmUp() throws Exception {
        writeResolverJar();
        Map<String, String> environment = new HashMap<>(nodeEnvironment());
        environment.put("KV_WARM_UP_SECONDS", "600");
        try (OtlpReceiver receiver = new OtlpReceiver();
                TracedProcess node = new TracedProcess(NodeMain.class, environment, receiver, directory)) {
            await().atMost(PATIENCE).until(() -> node.log().contains("event=started"));
            pushRing();
            await().atMost(Duration.ofMinutes(10)).until(() -> node.log().contains("event=warm-up-ended"));
            assertThat(node.log()).contains("result=warm");
            assertThat(http(HOST, 8080, "GET /read/absent", "")).isEqualTo(404);
            node.stop();

            assertThat(receiver.spans())
                    .extracting(Span::name)
                    .filteredOn(name -> !name.contains("NodeAdminService"))
                    .containsExactlyInAnyOrder("GET /read/{key}", "kv get");
            assertNotExported(receiver, "KvService", "PeerService", "/kv/", "/batch");
        }
    }

    @Test
    @Tag(Scenario.LENGTHY)
    void theOperatorExportsNoKeysOrProbes() throws Exception {
        int port = freePort();
        LocalConfig config =
                LocalConfig.of(directory.resolve("cluster"), LocalConfig.Ports.FREE, List.of(), OperatorLauncher.NONE);
        try (LocalCluster api = LocalCluster.start(config);
                OtlpReceiver receiver = new OtlpReceiver();
                TracedProcess operator = new TracedProcess(
                        OperatorMain.class,
                        Map.of(
                                "KUBECONFIG",
                                api.kubeconfig().toString(),
                                "KV_LEADER_ELECTION",
                                "false",
                                "KV_CONSOLE_LOGIN",
                                "false",
                                "KV_HTTP_ADDRESS",
                                "127.0.0.1",
                                "KV_HTTP_PORT",
                                Integer.toString(port)),
                        receiver,
                        directory)) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> http("127.0.0.1", port, "GET /health/ready", "") == 200);

            assertThat(http("127.0.0.1", port, "GET /metrics", "")).isEqualTo(200);
            assertThat(http("127.0.0.1", port, "GET /mapping?key=" + SECRET, ""))
                    .isEqualTo(404);
            assertThat(http("127.0.0.1", port, "GET /clusters/default/demo/mapping?key=" + SECRET, ""))
                    .isEqualTo(404);
            operator.stop();

            assertThat(receiver.spans()).as("requests to the API server").isNotEmpty();
            assertNotExported(receiver, SECRET, "/health/", "/metrics");
        }
    }

    private static void sendHttpRequests() throws IOException {
        String traceparent = "traceparent: 00-" + HTTP_TRACE + "-" + CALLER + "-01\r\n";
        assertThat(http(HOST, 8080, "PUT /kv/" + SECRET, traceparent, SECRET + "-sibling"))
                .isEqualTo(200);
        for (String path : List.of("/kv/", "/read/", "/kv?key=", "/keys?prefix=", "/mapping?key=")) {
            assertThat(http(HOST, 8080, "GET " + path + SECRET, "")).as(path).isEqualTo(200);
        }
        String batch = "{\"operations\":[{\"type\":\"GET\",\"key\":\"" + SECRET + "\"}]}";
        assertThat(http(HOST, 8080, "POST /batch", batch)).isEqualTo(200);
        for (String bad : List.of("GET /", "GET /kv/%zz", "GET /kv/a?", "GET /kv/a#", "GET /kv/a b", "POST /kv/")) {
            assertThat(http(HOST, 8080, bad + SECRET, "")).as(bad).isBetween(400, 499);
        }
        assertThat(http(HOST, 8080, SECRET + " /kv/a", "")).isBetween(400, 499);
        for (String probe : List.of("/health/live", "/health/ready", "/metrics", "/status")) {
            assertThat(http(HOST, 8080, "GET " + probe, "")).as(probe).isEqualTo(200);
        }
    }

    private static void sendGrpcRequests() {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(HOST, 50051).usePlaintext().build();
        try {
            var _ = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
            for (String key : List.of(SECRET + "-absent", SECRET.repeat(1_000))) {
                GetRequest get = GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build();
                assertThatThrownBy(() -> KvServiceGrpc.newBlockingStub(channel).get(get))
                        .hasMessageMatching("(NOT_FOUND|INVALID_ARGUMENT).*");
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /** This JVM has the OpenTelemetry API and no agent. */
    private static void readWithTheApiOnly() {
        SpanContext caller = SpanContext.create(CLIENT_TRACE, CALLER, TraceFlags.getSampled(), TraceState.getDefault());
        try (KvClient client = connect();
                Scope _ = io.opentelemetry.api.trace.Span.wrap(caller).makeCurrent()) {
            for (int i = 0; i < OPERATIONS; i++) {
                var _ = client.get(ByteString.copyFromUtf8(SECRET + i), RequestOptions.DEFAULT);
            }
        }
    }

    private static KvClient connect() {
        return KvClient.connect(KvClientConfig.of(new Address(HOST, 50051)));
    }

    /** The first operations are unary calls. Those that use the session are direct children of the caller's span. */
    private static void assertJoined(List<Span> spans, String trace, String caller, String name) {
        assertThat(spans)
                .filteredOn(span -> span.trace().equals(trace) && span.name().equals(name))
                .hasSizeGreaterThanOrEqualTo(OPERATIONS)
                .anyMatch(span -> span.parent().equals(caller));
    }

    private static void assertNotExported(OtlpReceiver receiver, String... texts) {
        String raw = receiver.raw();
        for (String text : texts) {
            int at = raw.indexOf(text);
            String surroundings = at < 0 ? "" : raw.substring(Math.max(0, at - 100), at + text.length());
            assertThat(surroundings).as("exported text that ends with %s", text).isEmpty();
        }
    }

    private static Span only(List<Span> spans, String trace, String name) {
        List<Span> found = spans.stream()
                .filter(span -> span.trace().equals(trace) && span.name().equals(name))
                .toList();
        assertThat(found).as(name).hasSize(1);
        return found.getFirst();
    }

    private Map<String, String> nodeEnvironment() {
        return Map.of(
                "KV_CLUSTER",
                "traced",
                "KV_NODE_NAME",
                "traced-0",
                "KV_ADDRESS",
                HOST,
                "KV_BIND_ADDRESS",
                HOST,
                "KV_WARM_UP_SECONDS",
                "0",
                "KV_PARTITIONS",
                "8",
                "KV_DATA_DIR",
                directory.resolve("data").toString(),
                "KV_RESOLVER_DIR",
                directory.toString());
    }

    private static void pushRing() {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(HOST, 50052).usePlaintext().build();
        try {
            var admin = NodeAdminServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            NodeStatus node =
                    admin.watchStatus(WatchStatusRequest.getDefaultInstance()).next();
            RingChange.Result ring = RingChange.first(new RingChange.InitialRing(
                    "traced",
                    "11111111-1111-4111-8111-111111111111",
                    List.of(new RingChange.NewMember(
                            node.getName(), node.getStoreId(), node.getIncarnation(), HOST, "")),
                    1,
                    1,
                    1,
                    8,
                    Defaults.newBuilder()
                            .setConsistency("quorum")
                            .setConflictResolution("Custom")
                            .setResolver("failing")
                            .setDurability("Fsync")
                            .build()));
            PushRingResponse response = admin.pushRing(PushRingRequest.newBuilder()
                    .setRing(((RingChange.Created) ring).ring().table())
                    .addHints(AddressHint.newBuilder()
                            .setStoreId(node.getStoreId())
                            .setAddress(HOST))
                    .build());
            assertThat(response.getVerdict()).isEqualTo(PushRingResponse.Verdict.ACCEPTED);
        } finally {
            channel.shutdownNow();
        }
    }

    private void writeResolverJar() throws IOException {
        String file = FailingResolver.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(directory.resolve("failing.jar")));
                InputStream bytes = Objects.requireNonNull(ClassLoader.getSystemResourceAsStream(file))) {
            jar.putNextEntry(new JarEntry(file));
            bytes.transferTo(jar);
            jar.putNextEntry(new JarEntry("META-INF/services/" + ConflictResolver.class.getName()));
            jar.write(FailingResolver.class.getName().getBytes(UTF_8));
        }
    }

    private static int http(String host, int port, String request, String body) throws IOException {
        return http(host, port, request, "", body);
    }

    /** Returns the status. Uses a plain socket, because HTTP clients refuse to send malformed requests. */
    private static int http(String host, int port, String request, String headers, String body) throws IOException {
        try (Socket socket = new Socket(InetAddress.getByName(host), port)) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            String text = request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers
                    + "Content-Type: text/plain\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(text.getBytes(UTF_8));
            return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
