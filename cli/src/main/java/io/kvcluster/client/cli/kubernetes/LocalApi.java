package io.kvcluster.client.cli.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.kvcluster.client.cli.common.Output;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reaches the API server of local mode, over plain HTTP with the token of its kubeconfig. */
public final class LocalApi implements KubernetesApi {
    private static final String CONTEXT = "kvcluster-local";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .build();
    private final String url;
    private final String token;
    private final String namespace;
    private final Path stateDirectory;

    private LocalApi(String url, String token, String namespace, Path stateDirectory) {
        this.url = url;
        this.token = token;
        this.namespace = namespace;
        this.stateDirectory = stateDirectory;
    }

    /** Returns empty unless the kubeconfig file has only the context that local mode writes. */
    static Optional<LocalApi> of(Path kubeconfig, @Nullable String namespace) throws IOException {
        if (!Files.isRegularFile(kubeconfig)) {
            return Optional.empty();
        }
        JsonNode config;
        try {
            config = new YAMLMapper().readTree(kubeconfig.toFile());
        } catch (JsonProcessingException _) {
            return Optional.empty(); // kubectl reports the error, without quoting credentials.
        }
        if (!config.path("current-context").asText().equals(CONTEXT)
                || config.path("clusters").size() != 1) {
            return Optional.empty();
        }
        return Optional.of(new LocalApi(
                config.at("/clusters/0/cluster/server").asText(),
                config.at("/users/0/user/token").asText(),
                namespace != null
                        ? namespace
                        : config.at("/contexts/0/context/namespace").asText("default"),
                kubeconfig.toRealPath().resolveSibling("")));
    }

    @Override
    public String namespace() {
        return namespace;
    }

    public Path stateDirectory() {
        return stateDirectory;
    }

    @Override
    public Optional<JsonNode> get(ObjectKind kind, String name) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request(kind, "/" + URLEncoder.encode(name, StandardCharsets.UTF_8)));
        return response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
                ? Optional.empty()
                : Optional.of(body(response));
    }

    @Override
    public List<JsonNode> list(ObjectKind kind) throws IOException, InterruptedException {
        return body(send(request(kind, ""))).path("items").valueStream().toList();
    }

    @Override
    public JsonNode create(ObjectKind kind, ObjectNode object) throws IOException, InterruptedException {
        return body(send(request(kind, "?fieldManager=kv&fieldValidation=Strict")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(object.toString()))));
    }

    @Override
    public JsonNode patch(ObjectKind kind, String name, ObjectNode patch) throws IOException, InterruptedException {
        return body(send(request(kind, "/" + name + "?fieldManager=kv&fieldValidation=Strict")
                .header("Content-Type", "application/merge-patch+json")
                .method("PATCH", HttpRequest.BodyPublishers.ofString(patch.toString()))));
    }

    private HttpRequest.Builder request(ObjectKind kind, String suffix) {
        return HttpRequest.newBuilder(URI.create(url + kind.path(namespace) + suffix))
                .header("Authorization", "Bearer " + token)
                .timeout(TIMEOUT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new IOException(
                    "no response from the local cluster in " + stateDirectory + " at " + url
                            + ". Start it with kv local up, or select another Kubernetes cluster with --kubeconfig or --context.",
                    e);
        }
    }

    private static JsonNode body(HttpResponse<String> response) throws IOException {
        JsonNode body = Output.JSON.readTree(response.body());
        if (response.statusCode() >= HttpURLConnection.HTTP_MULT_CHOICE) {
            throw new IOException(body.path("message").asText("the API server returned HTTP " + response.statusCode()));
        }
        return body;
    }
}
