package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other users of the machine can reach the API's port, but cannot read the state directory. */
class ApiTokenTest {
    private static final String CORE = "/api/v1/namespaces/default/";
    private static final String CUSTOM = "/apis/kvcluster.io/v1beta1/namespaces/default/";

    @TempDir
    Path folder;

    @AutoClose
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void aCallerWithoutTheTokenCanOnlyReadTheStateOfClusters() throws Exception {
        try (LocalCluster cluster = start()) {
            for (String path : List.of(
                    CUSTOM + "kvclusters",
                    CUSTOM + "kvbackups",
                    CORE + "pods",
                    CORE + "services",
                    CORE + "persistentvolumeclaims")) {
                assertThat(status(cluster, "GET", path)).as(path).isEqualTo(200);
                assertThat(status(cluster, "GET", path + "/absent")).as(path).isEqualTo(404);
                for (String method : List.of("POST", "PUT", "PATCH", "DELETE")) {
                    assertThat(status(cluster, method, path))
                            .as("%s %s", method, path)
                            .isEqualTo(401);
                }
            }
            for (String path : List.of(
                    CORE + "secrets",
                    CORE + "secrets/pods",
                    CORE + "configmaps",
                    CORE + "pods/a/log",
                    CORE + "pods/a/exec",
                    CORE + "pods/../secrets",
                    "/api/v1/secrets?watch=true",
                    "/api/v1/namespaces/pods/secrets")) {
                assertThat(status(cluster, "GET", path)).as(path).isEqualTo(401);
            }
        }
    }

    @Test
    void theKubeconfigGrantsAccessUntilTheNextRun() throws Exception {
        String token;
        try (LocalCluster cluster = start();
                KubernetesClient client = new KubernetesClientBuilder()
                        .withHttpClientFactory(new JdkHttpClientFactory())
                        .withConfig(Config.fromKubeconfig(Files.readString(cluster.kubeconfig())))
                        .build()) {
            JsonNode user =
                    Json.parseYaml(Files.readAllBytes(cluster.kubeconfig())).at("/users/0/user");
            token = user.path("token").asText();
            cluster.stopApi();
            cluster.startApi();

            assertThat(client.secrets().list().getItems()).isEmpty();
            assertThat(status(cluster, "GET", CORE + "secrets", "Authorization", "Bearer " + token))
                    .isEqualTo(200);
            assertThat(status(
                            cluster,
                            "GET",
                            CORE + "secrets",
                            "Impersonate-User",
                            user.path("as").asText()))
                    .isEqualTo(200);
        }
        try (LocalCluster cluster = start()) {
            assertThat(status(cluster, "GET", CORE + "secrets", "Authorization", "Bearer " + token))
                    .isEqualTo(401);
            assertThat(status(cluster, "GET", CORE + "secrets", "Impersonate-User", token))
                    .isEqualTo(401);
        }
    }

    @Test
    void anExistingStateDirectoryBecomesPrivate() throws Exception {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(
                Files.createFile(folder.resolve("kubeconfig")), PosixFilePermissions.fromString("rw-r--r--"));
        try (LocalCluster cluster = start()) {
            assertThat(mode(folder)).isEqualTo("rwx------");
            assertThat(mode(cluster.kubeconfig())).isEqualTo("rw-------");
        }
    }

    @Test
    void aSharedDirectoryIsRefusedAndUnchanged() throws Exception {
        Files.setAttribute(folder, "unix:mode", 01777);
        assertThatThrownBy(this::start).hasMessageContainingAll("shared with other users", "--dir");
        assertThat(mode(folder)).isEqualTo("rwxrwxrwx");
    }

    private LocalCluster start() throws Exception {
        return LocalCluster.start(LocalConfig.of(folder, LocalConfig.Ports.FREE, List.of(), OperatorLauncher.NONE));
    }

    private int status(LocalCluster cluster, String method, String path, String... header) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(cluster.url() + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (header.length > 0) {
            request.headers(header);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
