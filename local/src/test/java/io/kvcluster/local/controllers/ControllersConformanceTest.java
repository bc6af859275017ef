package io.kvcluster.local.controllers;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.kubeapi.TestApi;
import io.kvcluster.kubeapi.WebhookServer;
import io.kvcluster.kubeapi.conformance.Conformance;
import java.nio.file.Path;
import java.time.Clock;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs the steps of the API server's conformance table that cover controllers. */
@Tag("slow")
class ControllersConformanceTest {
    @TempDir
    Path dir;

    @TestFactory
    Stream<DynamicTest> controllersMatchRealCluster() throws Exception {
        try (TestApi api = TestApi.start(dir);
                Controllers _ = Controllers.start(api.resources(), dir.resolve("volumes"), Clock.systemUTC());
                WebhookServer webhook = WebhookServer.start(dir, "127.0.0.1");
                KubernetesClient client = api.client()) {
            return new Conformance(client, webhook).compareWithRecorded(Conformance.Steps.OF_THE_CONTROLLERS);
        }
    }
}
