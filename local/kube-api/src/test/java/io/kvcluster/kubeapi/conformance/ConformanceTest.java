package io.kvcluster.kubeapi.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.kubeapi.TestApi;
import io.kvcluster.kubeapi.WebhookServer;
import io.kvcluster.kubeapi.json.Json;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class ConformanceTest {
    @TempDir
    Path dir;

    @TestFactory
    Stream<DynamicTest> responsesMatchRealApiServer() throws Exception {
        try (TestApi api = TestApi.start(dir);
                WebhookServer webhook = WebhookServer.start(dir, "127.0.0.1");
                KubernetesClient client = api.client()) {
            return new Conformance(client, webhook).compareWithRecorded(Conformance.Steps.OF_THE_API_SERVER);
        }
    }

    @Test
    void everyStepOfTheTableWasRecordedInItsOrder() throws Exception {
        assertThat(Conformance.resource("recorded.json").properties().stream().map(Map.Entry::getKey))
                .containsExactlyElementsOf(
                        StreamSupport.stream(Conformance.resource("table.yaml").spliterator(), false)
                                .map((JsonNode step) -> Json.text(step, "name"))
                                .toList());
    }
}
