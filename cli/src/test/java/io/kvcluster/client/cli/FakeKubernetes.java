package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** An API server that stores objects by URL path. Reads of a new KvCluster or KvBackup return scripted statuses. */
final class FakeKubernetes implements AutoCloseable {
    private static final YAMLMapper YAML = new YAMLMapper();

    private final HttpServer server;
    private final Path kubeconfig;
    private final Map<String, ObjectNode> objects = new ConcurrentHashMap<>();
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private final Queue<String> statuses = new ConcurrentLinkedQueue<>();
    private volatile String followed = "";
    private volatile boolean followsPatches;

    FakeKubernetes(Path stateDirectory) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
        kubeconfig = Files.writeString(
                Files.createDirectories(stateDirectory).resolve("kubeconfig"),
                "{current-context: kvcluster-local, clusters: [{cluster: {server: 'http://127.0.0.1:%d'}}]}"
                        .formatted(server.getAddress().getPort()));
    }

    static JsonNode yaml(String text) throws IOException {
        return YAML.readTree(text);
    }

    Kv run(String... arguments) {
        return Kv.run(Stream.concat(Stream.of(arguments), Stream.of("--kubeconfig=" + kubeconfig))
                .toArray(String[]::new));
    }

    /** @param key the plural and the name, such as {@code kvclusters/demo} */
    void put(String key, String yaml) throws IOException {
        ObjectNode object = (ObjectNode) yaml(yaml);
        object.withObject("/metadata").put("name", key.substring(key.indexOf('/') + 1));
        objects.put(key, object);
    }

    JsonNode get(String key) {
        return Objects.requireNonNull(objects.get(key), key);
    }

    /** Each entry is the status in YAML for one read, or "unavailable" or "deleted". */
    void script(String... next) {
        statuses.addAll(List.of(next));
    }

    /** Like {@link #script}, for the reads that follow a patch. */
    void scriptAfterPatch(String... next) {
        followsPatches = true;
        script(next);
    }

    /** Returns the method and the key of each write. */
    List<String> writes() {
        return writes;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String key = exchange.getRequestURI().getPath().replaceFirst(".*/v1(beta1)?/(namespaces/default/)?", "");
        String method = exchange.getRequestMethod();
        if (!method.equals("GET")) {
            JsonNode body = YAML.readTree(exchange.getRequestBody());
            if (method.equals("POST")) {
                key += "/" + body.at("/metadata/name").asText();
                objects.put(key, (ObjectNode) body);
                followed = key;
            } else {
                merge((ObjectNode) get(key), body);
                followed = followsPatches ? key : followed;
            }
            writes.add(method + " " + key);
        } else if (!key.contains("/")) {
            String prefix = key + "/";
            ObjectNode list = YAML.createObjectNode();
            list.putArray("items")
                    .addAll(objects.keySet().stream()
                            .filter(each -> each.startsWith(prefix))
                            .sorted()
                            .map(this::get)
                            .toList());
            respond(exchange, 200, list);
            return;
        } else if (key.equals(followed) && !statuses.isEmpty()) {
            switch (statuses.remove()) {
                case "unavailable" -> {
                    respond(exchange, 503, yaml("{message: restarting}"));
                    return;
                }
                case "deleted" -> objects.remove(key);
                case String status -> ((ObjectNode) get(key)).set("status", yaml(status));
            }
        }
        respond(exchange, objects.containsKey(key) ? 200 : 404, objects.getOrDefault(key, YAML.createObjectNode()));
    }

    private static void merge(ObjectNode target, JsonNode patch) {
        patch.forEachEntry((field, value) -> {
            if (value.isNull()) {
                target.remove(field);
            } else if (value.isObject()) {
                merge(target.withObjectProperty(field), value);
            } else {
                target.set(field, value);
            }
        });
    }

    private static void respond(HttpExchange exchange, int code, JsonNode body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(code, 0);
            exchange.getResponseBody().write(body.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
