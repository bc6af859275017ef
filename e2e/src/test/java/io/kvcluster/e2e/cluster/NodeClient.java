package io.kvcluster.e2e.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.TlsManagers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The HTTP API of one node, at its own address.
 *
 * @param credentials if present, requests use HTTPS
 */
public record NodeClient(String name, PodAddress address, Optional<Credentials> credentials) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();

    private static final Map<Credentials, HttpClient> HTTPS = new ConcurrentHashMap<>();

    public NodeClient(String name, PodAddress address) {
        this(name, address, Optional.empty());
    }

    /** Returns a client of the same node that uses HTTPS with these credentials. */
    public NodeClient as(Credentials other) {
        return new NodeClient(name, address, Optional.of(other));
    }

    /** Returns a client of the same node that uses plaintext. */
    public NodeClient plaintext() {
        return new NodeClient(name, address);
    }

    /** An HTTP response. */
    public record Response(int status, byte[] body, java.net.http.HttpHeaders headers) {
        public JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException("no JSON: " + text(), e);
            }
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        public String value() {
            return json().path("value").asText();
        }

        public String context() {
            return json().path("context").asText();
        }

        public String reason() {
            return json().path("reason").asText();
        }

        @Override
        public String toString() {
            return status + " " + text();
        }
    }

    /** @param parameters a query string such as {@code consistency=quorum}; may be empty */
    public Response put(String key, String value, String parameters) {
        return send(
                "PUT",
                kv(key, parameters),
                JSON.createObjectNode().put("value", value).toString().getBytes(StandardCharsets.UTF_8),
                Map.of());
    }

    /** Puts with the causal context of an earlier response. */
    public Response putAfter(String context, String key, String value, String parameters) {
        return send(
                "PUT",
                kv(key, parameters),
                JSON.createObjectNode().put("value", value).toString().getBytes(StandardCharsets.UTF_8),
                Map.of("X-KV-Context", context));
    }

    public Response putIfMatch(String key, String value, long version) {
        return send(
                "PUT",
                kv(key, ""),
                JSON.createObjectNode().put("value", value).toString().getBytes(StandardCharsets.UTF_8),
                Map.of("If-Match", "\"" + version + "\""));
    }

    public Response putBytes(String key, byte[] value, String parameters) {
        return send("PUT", kv(key, parameters), value, Map.of("Content-Type", "application/octet-stream"));
    }

    public Response get(String key, String parameters) {
        return send("GET", kv(key, parameters), new byte[0], Map.of());
    }

    public Response getBytes(String key, String parameters) {
        return send("GET", kv(key, parameters), new byte[0], Map.of("Accept", "application/octet-stream"));
    }

    public Response delete(String key, String parameters) {
        return send("DELETE", kv(key, parameters), new byte[0], Map.of());
    }

    public Response post(String path, String json) {
        return post(path, json, Map.of("Content-Type", "application/json"));
    }

    public Response post(String path, String json, Map<String, String> headers) {
        return send("POST", path, json.getBytes(StandardCharsets.UTF_8), headers);
    }

    /** Sends a JSON body with the header Idempotency-Key. */
    public Response sendOnce(String idempotencyKey, String method, String path, String json) {
        return send(method, path, json.getBytes(StandardCharsets.UTF_8), Map.of("Idempotency-Key", idempotencyKey));
    }

    public Response getPath(String path) {
        return getPath(path, Map.of());
    }

    public Response getPath(String path, Map<String, String> headers) {
        return send("GET", path, new byte[0], headers);
    }

    /** Pipelines commands, whose words are separated by spaces, on a new connection to the Redis port. */
    public List<String> redis(String... commands) {
        try (RespClient client = new RespClient(address.resp(), credentials)) {
            return client
                    .pipeline(Stream.of(commands)
                            .map(line -> List.of(line.split(" ")))
                            .toList())
                    .stream()
                    .map(RespClient.Reply::toString)
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns false if the node is not ready or is unreachable. */
    public boolean isReady() {
        try {
            return getPath("/health/ready").status() == 200;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    /** Returns true if this node reports every member as UP. */
    public boolean seesAllUp() {
        try {
            JsonNode nodes = getPath("/nodes").json().path("nodes");
            return !nodes.isEmpty()
                    && nodes.valueStream()
                            .allMatch(node -> node.path("status").asText().equals("UP"));
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    /** Returns the status that this node reports for another: UP, DOWN, or empty if it is unknown. */
    public String statusOf(String other) {
        return getPath("/nodes")
                .json()
                .path("nodes")
                .valueStream()
                .filter(node -> node.path("name").asText().equals(other))
                .map(node -> node.path("status").asText())
                .findFirst()
                .orElse("");
    }

    /** Opens a gRPC channel to this node. The caller must shut it down. */
    public ManagedChannel channel() {
        if (credentials.isEmpty()) {
            return NettyChannelBuilder.forAddress(address.host(), address.grpcPort())
                    .usePlaintext()
                    .build();
        }
        Metadata headers = new Metadata();
        credentials
                .get()
                .token()
                .ifPresent(token -> headers.put(
                        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                        "Bearer " + token.reveal()));
        ChannelCredentials tls = TlsChannelCredentials.newBuilder()
                .trustManager(TlsManagers.trustManager(credentials.get().trust()))
                .build();
        return NettyChannelBuilder.forAddress(address.host(), address.grpcPort(), tls)
                .overrideAuthority(credentials.get().serverName())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    public Metrics metrics() {
        return new Metrics(plaintext().getPath("/metrics").text().lines().toList());
    }

    /** Returns once the headers have arrived. The caller must close the body. */
    public HttpResponse<InputStream> stream(String path) {
        return send("GET", path, new byte[0], Map.of(), BodyHandlers.ofInputStream());
    }

    private static HttpClient httpsClient(Credentials credentials) {
        return HttpClient.newBuilder()
                .connectTimeout(LIMIT) // includes the handshake, which is slow under load
                .sslContext(ClientTls.context(credentials))
                .sslParameters(ClientTls.parameters(credentials))
                .build();
    }

    /** Returns the path and query of a request for this key. */
    public static String kv(String key, String parameters) {
        String encoded = URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
        return "/kv/" + encoded + (parameters.isEmpty() ? "" : "?" + parameters);
    }

    private Response send(String method, String path, byte[] body, Map<String, String> headers) {
        HttpResponse<byte[]> response = send(method, path, body, headers, BodyHandlers.ofByteArray());
        return new Response(response.statusCode(), response.body(), response.headers());
    }

    private <T> HttpResponse<T> send(
            String method, String path, byte[] body, Map<String, String> headers, HttpResponse.BodyHandler<T> handler) {
        URI base = credentials.isPresent() ? address.https() : address.http();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path))
                .timeout(LIMIT)
                .method(
                        method,
                        body.length == 0 && !method.equals("PUT")
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        credentials
                .flatMap(Credentials::token)
                .ifPresent(token -> request.header("Authorization", "Bearer " + token.reveal()));
        HttpClient client = credentials
                .map(present -> HTTPS.computeIfAbsent(present, NodeClient::httpsClient))
                .orElse(HTTP);
        try {
            return client.send(request.build(), handler);
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + path + " at " + name + " (" + address + ")", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
