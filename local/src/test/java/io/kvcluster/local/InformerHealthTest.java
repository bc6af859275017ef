package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.kubeapi.TestApi;
import io.kvcluster.kubeapi.http.ApiServer;
import io.kvcluster.kubeapi.http.RequestAuditor;
import io.kvcluster.operator.Operator;
import io.kvcluster.operator.OperatorConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator whose informers are disconnected marks its responses as stale, but still passes its liveness probe. */
class InformerHealthTest {
    @TempDir
    Path folder;

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void apiServerOutageMarksResponsesStaleWithoutFailingLiveness() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1);
                ApiServer endpoint = fleet.endpoint(0, RequestAuditor.NONE);
                KubernetesClient client = TestApi.client(endpoint.url());
                Operator operator = Operator.start(OperatorConfig.inProcess("node:1"), client)) {
            fleet.create(0, 1);
            await().until(() -> fleet.inPhase("Ready") == 1);
            assertThat(code(operator, "/health/live")).isEqualTo(200);
            assertThat(body(operator, "/nodes")).contains("\"stale\":false");

            int port = endpoint.port();
            endpoint.close();
            await().until(() -> body(operator, "/nodes").contains("\"stale\":true"));
            assertThat(body(operator, "/nodes")).contains("a watch on the API server is broken", "\"status\":\"UP\"");
            assertThat(code(operator, "/health/live")).isEqualTo(200);

            try (ApiServer _ = fleet.endpoint(port, RequestAuditor.NONE)) {
                await().until(() -> body(operator, "/nodes").contains("\"stale\":false"));
            }
        }
    }

    /** If the operator exited instead, Kubernetes would restart it with an increasing backoff. */
    @Test
    void operatorWaitsForApiServerAtStartup() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1)) {
            ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            int port = deaf.getLocalPort();
            try (KubernetesClient client = TestApi.client("http://127.0.0.1:" + port)) {
                CompletableFuture<Operator> start = CompletableFuture.supplyAsync(
                        () -> Operator.start(OperatorConfig.inProcess("node:1"), client),
                        task -> Thread.ofVirtual().start(task));
                deaf.accept().close(); // The operator's first request gets no response.
                deaf.close();
                fleet.create(0, 1);
                try (ApiServer _ = fleet.endpoint(port, RequestAuditor.NONE);
                        Operator _ = start.get(90, TimeUnit.SECONDS)) {
                    await().until(() -> fleet.inPhase("Ready") == 1);
                }
            }
        }
    }

    private int code(Operator operator, String path) throws IOException, InterruptedException {
        return httpGet(operator, path).statusCode();
    }

    private String body(Operator operator, String path) throws IOException, InterruptedException {
        return httpGet(operator, path).body();
    }

    private HttpResponse<String> httpGet(Operator operator, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + operator.httpPort() + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(100));
    }
}
