package io.kvcluster.kubeapi.conformance;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.kvcluster.kubeapi.WebhookServer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records the verdicts of a real API server: {@code RecordConformance KUBECONFIG FILE ADDRESS}. It creates and deletes
 * its own namespaces, CustomResourceDefinition and webhooks. The webhooks listen on ADDRESS, a local address that the
 * API server must be able to reach.
 */
final class RecordConformance {
    private RecordConformance() {}

    public static void main(String[] args) throws Exception {
        Config config = Config.fromKubeconfig(Files.readString(Path.of(args[0])));
        config.setRequestRetryBackoffLimit(0);
        Path folder = Files.createTempDirectory("conformance");
        try (KubernetesClient client =
                        new KubernetesClientBuilder().withConfig(config).build();
                WebhookServer webhook = WebhookServer.start(folder, args[2])) {
            Files.writeString(
                    Path.of(args[1]), Conformance.text(new Conformance(client, webhook).run(Conformance.Steps.ALL)));
        }
    }
}
