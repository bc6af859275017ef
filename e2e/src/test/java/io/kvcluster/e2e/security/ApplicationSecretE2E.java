package io.kvcluster.e2e.security;

import static io.kvcluster.e2e.security.SecuredCluster.assertRefused;
import static io.kvcluster.e2e.security.SecuredCluster.assertServed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.CredentialsFiles;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Secrets;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application connects with only the Secret that the status names, and survives rotations of its token. */
@Scenario
@Tag(Scenario.SECURITY)
@Tag(Scenario.TIER_2)
class ApplicationSecretE2E {
    private final Target target;
    private final Cluster cluster;
    private final SecuredCluster secured;

    ApplicationSecretE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "binding");
        this.secured = new SecuredCluster(cluster);
    }

    @Test
    void theSecretIsEnoughToConnect(@TempDir Path directory) {
        cluster.apply(
                Spec.of(target).with("partitions", 8).with("resp", Map.of()).requiringAuthentication(List.of()));
        cluster.awaitSettled();
        KvClusterStatus status = cluster.status().orElseThrow();
        assertThat(status.unsafeSettings()).isNull();
        assertThat(Objects.requireNonNull(status.binding()).name()).isEqualTo("binding-app");
        NodeClient node = cluster.nodes().getFirst();
        Credentials first = credentials();
        assertThat(node.as(first).put("greeting", "hello", "").text()).contains("\"quorum\"");
        assertRefused(node.plaintext().get("greeting", ""), 403, "TLS_REQUIRED");

        CredentialsFiles.write(first, directory);
        try (MixedLoad load = new MixedLoad(target, "token-rotation", () -> cluster.connect(directory))) {
            load.during("announced token", () -> {
                Token next = set("next-token");
                await().atMost(target.patience())
                        .until(() -> credentials().token().orElseThrow().equals(next));
                cluster.nodes()
                        .forEach(each -> assertServed(each.as(credentials()).get("greeting", "")));
                CredentialsFiles.write(credentials(), directory);
            });
            load.during("replaced token", () -> {
                set("token");
                CredentialsFiles.write(credentials(), directory);
                await().atMost(target.patience())
                        .untilAsserted(() -> cluster.nodes()
                                .forEach(each ->
                                        assertServed(each.as(credentials()).get("greeting", ""))));
            });
            load.during("end of the overlap", () -> secured.change(Map.of("tokenOverlap", "1s")));
            load.assertNoFailure();
        }
        assertRefused(node.as(first).get("greeting", ""), 401, "UNAUTHENTICATED");

        secured.change(Map.of("allowPlaintextTokens", true));
        String token = credentials().token().orElseThrow().reveal();
        assertRefused(node.plaintext().get("greeting", ""), 401, "UNAUTHENTICATED");
        assertServed(node.plaintext().getPath("/kv/greeting", Map.of("Authorization", "Bearer " + token)));
        assertThat(node.plaintext().redis("GET greeting").getFirst()).contains("NOAUTH");
        assertThat(String.join("", node.plaintext().redis("AUTH default " + token, "GET greeting")))
                .contains("hello");
        cluster.delete();
    }

    private Token set(String key) {
        Token token = Token.generate();
        String encoded = Base64.getEncoder().encodeToString(token.reveal().getBytes(StandardCharsets.UTF_8));
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("data").putNull("next-token").put(key, encoded);
        secret().patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
        return token;
    }

    private Credentials credentials() {
        return CredentialsFiles.parse(Secrets.files(secret().require()));
    }

    private Resource<Secret> secret() {
        return target.client().secrets().inNamespace(target.namespace()).withName("binding-app");
    }
}
