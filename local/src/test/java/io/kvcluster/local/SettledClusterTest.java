package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.kubeapi.WebhookServer;
import io.kvcluster.operator.Operator;
import io.kvcluster.operator.OperatorConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the full operator against the embedded API server and counts its requests. */
@Tag("tier2")
class SettledClusterTest {
    private static final int RECONCILIATIONS = 8;
    private static final String RECONCILE_COUNT_METRIC =
            "kvcluster_operator_reconcile_duration_seconds_count{outcome=\"done\"} ";

    @TempDir
    Path folder;

    @Test
    void reconcilingASettledPlaintextClusterSendsNoRequests() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 2);
                KubernetesClient client = fleet.client();
                Operator operator = Operator.start(OperatorConfig.inProcess("node:1"), client)) {
            fleet.create(0, 2);
            await().until(() -> fleet.inPhase("Ready") == 2);
            triggerReconciliations(fleet, operator, "settling");

            var before = fleet.requests();
            long passesBefore = reconcileCount(operator);
            triggerReconciliations(fleet, operator, "settled");
            assertThat(reconcileCount(operator) - passesBefore).isGreaterThanOrEqualTo(RECONCILIATIONS);
            assertThat(fleet.requests()).isEqualTo(before);

            assertThat(httpGet(operator, "/clusters"))
                    .as("the operator's HTTP API responds from its cache")
                    .contains("\"membersUp\":3", "\"stale\":false")
                    .doesNotContain("\"stale\":true");
            assertThat(httpGet(operator, "/clusters/default/c1/mapping?key=k")).contains("\"primary\":{\"name\":\"c1-");
            assertThat(httpGet(operator, "/nodes")).contains("CLUSTER_NOT_NAMED");
            assertThat(fleet.requests()).isEqualTo(before);

            fleet.nodes.kill("c0-0");
            await().until(() -> fleet.inPhase("Degraded") == 1);
            assertThat(httpGet(operator, "/clusters/default/c0/nodes")).contains("\"status\":\"DOWN\"");
            assertThat(httpGet(operator, "/clusters/default/c1/nodes")).doesNotContain("DOWN");
            assertThat(fleet.writes())
                    .as("the request counter registers writes")
                    .isGreaterThan(before.get("write"));
        }
    }

    @Test
    void aClusterWhoseObjectsAWebhookChangesSettlesToo() throws Exception {
        try (WebhookServer webhook = WebhookServer.start(folder, "127.0.0.1");
                FakeFleet fleet = new FakeFleet(folder, 1);
                KubernetesClient client = fleet.client()) {
            client.resource(webhook.markConfiguration(
                            "[\"\", apps, policy]", "[services, configmaps, statefulsets, poddisruptionbudgets]"))
                    .create();
            try (Operator operator = Operator.start(OperatorConfig.inProcess("node:1"), client)) {
                fleet.create(0, 1);
                await().until(() -> fleet.inPhase("Ready") == 1);
                triggerReconciliations(fleet, operator, "settling");

                var before = fleet.requests();
                long calls = webhook.requests();
                triggerReconciliations(fleet, operator, "settled");
                assertThat(fleet.requests()).isEqualTo(before);
                assertThat(webhook.requests()).isEqualTo(calls);
            }
            StatefulSet set = client.apps()
                    .statefulSets()
                    .inNamespace("default")
                    .withName("c0")
                    .get();
            assertThat(set.getMetadata().getLabels()).containsEntry("marked", "yes");
            assertThat(set.getSpec()
                            .getTemplate()
                            .getSpec()
                            .getContainers()
                            .getFirst()
                            .getImage())
                    .startsWith("mirror.example.com/");
        }
    }

    /** Triggers reconciliations with node status reports that require no change. */
    private static void triggerReconciliations(FakeFleet fleet, Operator operator, String word) throws Exception {
        long start = reconcileCount(operator);
        for (int i = 1; i <= RECONCILIATIONS; i++) {
            long wanted = start + i;
            fleet.nodes.reportPhaseMessage(word + " " + i);
            await().until(() -> reconcileCount(operator) >= wanted);
        }
    }

    private static long reconcileCount(Operator operator) throws Exception {
        return httpGet(operator, "/metrics")
                .lines()
                .filter(line -> line.startsWith(RECONCILE_COUNT_METRIC))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(RECONCILE_COUNT_METRIC.length())))
                .sum();
    }

    private static String httpGet(Operator operator, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + operator.httpPort() + path);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(50));
    }
}
