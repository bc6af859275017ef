package io.kvcluster.kubeapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests API requests made while a webhook call is in progress, which the conformance table cannot express. */
@Tag("slow")
class WebhookTest {
    @TempDir
    Path folder;

    private TestApi api;
    private KubernetesClient client;
    private WebhookServer webhook;

    @BeforeEach
    void start() throws Exception {
        api = TestApi.start(folder);
        client = api.client();
        webhook = WebhookServer.start(folder, "127.0.0.1");
        client.resource(webhook.markConfiguration("[\"\"]", "[configmaps]")).create();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        webhook.close();
        api.close();
    }

    private Resource<ConfigMap> map(String key, String value) {
        return client.resource(new ConfigMapBuilder()
                .withNewMetadata()
                .withName("c")
                .endMetadata()
                .withData(Map.of(key, value))
                .build());
    }

    @Test
    void servesOtherRequestsDuringWebhookCall() {
        webhook.beforeResponse(
                () -> assertThat(client.namespaces().list().getItems()).isNotEmpty());
        assertThat(map("k", "v").create().getData()).containsEntry("k", "changed");
    }

    @Test
    void keepsWriteMadeDuringWebhookCall() {
        map("a", "1").create();
        AtomicBoolean first = new AtomicBoolean(true);
        webhook.beforeResponse(() -> {
            if (first.getAndSet(false)) {
                map("b", "2").fieldManager("other").forceConflicts().serverSideApply();
            }
        });
        assertThat(map("c", "3")
                        .fieldManager("one")
                        .forceConflicts()
                        .serverSideApply()
                        .getData())
                .containsOnly(Map.entry("a", "1"), Map.entry("b", "2"), Map.entry("c", "3"));
        assertThat(webhook.requests())
                .as("one create, two applies and a retry of the first apply")
                .isEqualTo(4);
    }

    @Test
    void aDeletedConfigurationIsNotCalledAnyMore() {
        client.resource(webhook.markConfiguration("[]", "[]")).delete();
        assertThat(map("k", "v").create().getData()).containsEntry("k", "v");
        assertThat(webhook.requests()).isZero();
    }
}
