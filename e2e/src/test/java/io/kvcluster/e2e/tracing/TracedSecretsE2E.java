package io.kvcluster.e2e.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.e2e.cluster.CredentialsFiles;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Secrets;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.security.SecretSearch;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.local.LocalCluster;
import io.kvcluster.local.LocalConfig;
import io.kvcluster.local.OperatorLauncher;
import io.kvcluster.local.StorageNodes;
import io.kvcluster.local.kubelet.ImageCommand;
import io.kvcluster.local.kubelet.RunningPod;
import io.kvcluster.operator.OperatorMain;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator and the node of a protected cluster run with the tracing agent, and export no token or private key. */
@Tag(Scenario.LENGTHY)
@Tag(Scenario.SECURITY)
final class TracedSecretsE2E {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String MANIFEST = """
            apiVersion: kvcluster.io/v1beta1
            kind: KvCluster
            metadata: {name: traced, namespace: default}
            spec:
              replicas: 1
              replicationFactor: 1
              partitions: 8
              warmUpSeconds: 0
              security: {clientAuth: Required}
              podTemplate:
                spec:
                  containers:
                  - name: storage-node
                    env:
                    - {name: OTEL_EXPORTER_OTLP_ENDPOINT, value: "%s"}
                    - {name: OTEL_BSP_SCHEDULE_DELAY, value: "100"}
                    - {name: OTEL_METRIC_EXPORT_INTERVAL, value: "2000"}
            """;

    @Test
    void noSecretIsExported(@TempDir Path directory) throws Exception {
        ImageCommand nodes = StorageNodes.of(Release.current().nodeClassPath())
                .withJavaFlag("-XX:TieredStopAtLevel=1")
                .withJavaFlag("-javaagent:" + TracedProcess.AGENT)
                .withJavaFlag("-Dlogback.configurationFile=" + TracedProcess.LOG_CONFIGURATION);
        SecretSearch search = new SecretSearch();
        try (OtlpReceiver receiver = new OtlpReceiver();
                LocalCluster local = LocalCluster.start(LocalConfig.of(
                        directory.resolve("cluster"), LocalConfig.Ports.FREE, List.of(nodes), OperatorLauncher.NONE));
                KubernetesClient api = local.client();
                TracedProcess operator = new TracedProcess(
                        OperatorMain.class,
                        Map.of(
                                "KUBECONFIG",
                                local.kubeconfig().toString(),
                                "KV_NODE_IMAGE",
                                StorageNodes.IMAGE,
                                "KV_LEADER_ELECTION",
                                "false",
                                "KV_HTTP_ADDRESS",
                                "127.0.0.1",
                                "KV_HTTP_PORT",
                                "0"),
                        receiver,
                        directory)) {
            api.resource(MANIFEST.formatted(receiver.endpoint())).create();
            await().atMost(PATIENCE)
                    .until(() -> local.pod("traced-0").filter(RunningPod::ready).isPresent());
            for (String name : List.of("traced-ca", "traced-node", "traced-admin")) {
                search.addFiles(name, files(api, name));
            }
            Credentials admin = CredentialsFiles.parse(files(api, "traced-admin"));
            Token unknown = Token.generate();
            search.add("unknown", unknown);
            NodeClient node = new NodeClient("traced-0", PodAddress.of(local.podIp("traced-0")));
            await().atMost(PATIENCE)
                    .until(() -> node.as(admin).put("key", "value", "").status() == 200);
            sendRequests(node, admin, true);
            sendRequests(
                    node,
                    new Credentials(admin.trust(), admin.serverName(), Optional.of(unknown), Optional.empty()),
                    false);

            await("the spans and the audit log").atMost(PATIENCE).untilAsserted(() -> {
                assertThat(receiver.spans())
                        .extracting(OtlpReceiver.Span::name)
                        .contains("PUT /kv/{key}", "kv get", "kvcluster.v1.KvService/Get");
                assertThat(Stream.of("event=rejected", "/secrets")).allMatch(receiver.raw()::contains);
            });
            assertThat(Pattern.compile("(?s)url\\.scheme.{4}https")
                            .matcher(receiver.raw())
                            .find())
                    .as("a span has the scheme https")
                    .isTrue();
            operator.stop();
            assertThat(search.find(receiver.raw() + operator.log())).isEmpty();

            // A span contains the request ID, which shows that the search finds a token in a span.
            node.as(admin).getPath("/kv/key", Map.of("X-Request-Id", unknown.reveal()));
            await("the planted token")
                    .atMost(PATIENCE)
                    .until(() -> search.find(receiver.raw()).contains("unknown"));
        }
    }

    private static Map<String, String> files(KubernetesClient api, String secret) {
        return Secrets.files(
                api.secrets().inNamespace("default").withName(secret).require());
    }

    private static void sendRequests(NodeClient node, Credentials credentials, boolean valid) {
        assertThat(node.as(credentials).get("key", "").status()).isEqualTo(valid ? 200 : 401);
        try (KvClient client =
                KvClient.connect(KvClientConfig.of(node.address().grpc()).withCredentials(credentials))) {
            assertThat(client.get(ByteString.copyFromUtf8("key"), RequestOptions.DEFAULT))
                    .isInstanceOf(valid ? GetOutcome.Found.class : GetOutcome.Failed.class);
        }
    }
}
