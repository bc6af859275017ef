package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.Operator;
import io.kvcluster.operator.OperatorConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The installed CRD differs from the operator's, which happens because Helm never upgrades an installed CRD. */
class OlderDefinitionTest {
    @TempDir
    Path folder;

    @Test
    void omitsUnknownStatusFieldsUntilCrdIsUpgraded() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1);
                KubernetesClient client = fleet.client()) {
            // The operator does not replace a CRD with a higher revision.
            removeStatusField(client, "selector", "999999");
            try (Operator _ = Operator.start(OperatorConfig.inProcess("node:1"), client)) {
                fleet.create(0, 1);
                await().until(() -> fleet.inPhase("Ready") == 1);
                assertThat(status(client).selector()).isNull();
                assertThat(warning(client).getReason()).isEqualTo("OlderDefinition");
                assertThat(warning(client).getMessage())
                        .contains("lacks status.selector", "kubectl apply --server-side", "crd.upgrade=true");
            }
            removeStatusField(client, "selector", "0");
            try (Operator _ = Operator.start(OperatorConfig.inProcess("node:1"), client)) {
                await().until(() -> status(client).selector() != null);
                assertThat(warning(client).getReason()).isEqualTo("None");
                assertThat(definition(client).getMetadata().getAnnotations().get("kvcluster.io/revision"))
                        .isNotEqualTo("0");
            }
        }
    }

    private static void removeStatusField(KubernetesClient client, String field, String revision) {
        CustomResourceDefinition definition = definition(client);
        JSONSchemaProps status = definition
                .getSpec()
                .getVersions()
                .getFirst()
                .getSchema()
                .getOpenAPIV3Schema()
                .getProperties()
                .get("status");
        status.getProperties().remove(field);
        definition.getSpec().getVersions().getFirst().getSubresources().setScale(null);
        definition.getMetadata().setAnnotations(Map.of("kvcluster.io/revision", revision));
        client.resource(definition).update();
    }

    private static CustomResourceDefinition definition(KubernetesClient client) {
        return client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .withName("kvclusters.kvcluster.io")
                .get();
    }

    private static KvClusterStatus status(KubernetesClient client) {
        return client.resources(KvCluster.class)
                .inNamespace("default")
                .withName("c0")
                .get()
                .getStatus();
    }

    private static Condition warning(KubernetesClient client) {
        return status(client).conditions().stream()
                .filter(condition -> condition.getType().equals("Warning"))
                .findFirst()
                .orElseThrow();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(100));
    }
}
