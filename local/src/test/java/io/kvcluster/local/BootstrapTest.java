package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.kubeapi.TestApi;
import io.kvcluster.kubeapi.WebhookServer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrapTest {
    @TempDir
    Path folder;

    private TestApi api;
    private KubernetesClient client;

    @BeforeEach
    void start() throws Exception {
        api = TestApi.start(folder);
        client = api.client();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        api.close();
    }

    private void bootstrap() throws Exception {
        Bootstrap.run(api.resources(), List.of("zone-a"), Instant.EPOCH);
    }

    @Test
    void kvClusterIsDefaultedAndValidated() throws Exception {
        bootstrap();
        client.resource(kvCluster("demo", "{}")).create();
        KvCluster read = client.resources(KvCluster.class).withName("demo").get();
        assertThat(read.getSpec().replicas()).isEqualTo(3);
        assertThatThrownBy(() -> client.resource(kvCluster("bad", "{replicas: 1, replicationFactor: 3}"))
                        .create())
                .isInstanceOf(KubernetesClientException.class)
                .extracting(e -> ((KubernetesClientException) e).getCode())
                .isEqualTo(422);
    }

    private static GenericKubernetesResource kvCluster(String name, String spec) {
        return Serialization.unmarshal(
                "apiVersion: kvcluster.io/v1beta1\nkind: KvCluster\nmetadata: {name: " + name + "}\nspec: " + spec
                        + "\n",
                GenericKubernetesResource.class);
    }

    @Test
    void unreachableWebhookDoesNotBlockBootstrap() throws Exception {
        try (WebhookServer webhook = WebhookServer.start(folder, "127.0.0.1")) {
            client.resource(webhook.markConfiguration("[\"*\"]", "[\"*/*\"]")).create();
        }
        assertThatThrownBy(() -> client.resource(new ConfigMapBuilder()
                                .withNewMetadata()
                                .withName("c")
                                .endMetadata()
                                .build())
                        .create())
                .hasMessageContaining("failed calling webhook");
        bootstrap();
        assertThat(client.nodes().withName("node-a").get()).isNotNull();
    }
}
