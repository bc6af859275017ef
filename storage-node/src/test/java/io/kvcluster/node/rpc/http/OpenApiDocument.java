package io.kvcluster.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Looks up operations in the OpenAPI document and validates responses against it. */
final class OpenApiDocument {
    private static final List<String> METHODS = List.of("get", "put", "post", "delete");

    private final JsonNode root;
    private final SchemaRegistry registry = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final Set<String> observedResponses = new TreeSet<>();

    OpenApiDocument(JsonNode root) {
        this.root = root;
    }

    JsonNode root() {
        return root;
    }

    /** Returns the operations, keyed by method and path, for example "GET /nodes". */
    Map<String, JsonNode> operations() {
        Map<String, JsonNode> operations = new TreeMap<>();
        root.get("paths")
                .properties()
                .forEach(path -> METHODS.forEach(method -> {
                    if (path.getValue().has(method)) {
                        operations.put(
                                method.toUpperCase(java.util.Locale.ROOT) + " " + path.getKey(),
                                path.getValue().get(method));
                    }
                }));
        return operations;
    }

    /**
     * Returns the parameters of the operation and of its path, with references resolved.
     *
     * @param in query, header or path
     */
    List<JsonNode> parameters(String operation, String in) {
        List<JsonNode> found = new ArrayList<>();
        String path = operation.substring(operation.indexOf(' ') + 1);
        for (JsonNode list : List.of(
                root.get("paths").get(path).path("parameters"),
                operations().get(operation).path("parameters"))) {
            list.forEach(parameter -> {
                JsonNode resolved = resolve(parameter);
                if (resolved.get("in").textValue().equals(in)) {
                    found.add(resolved);
                }
            });
        }
        return found;
    }

    /** Asserts that the response has a documented status and content type, and that a JSON body matches the schema. */
    void assertDescribes(String operation, RawHttp.Response actual) {
        JsonNode response = operations().get(operation).path("responses").path(Integer.toString(actual.status()));
        assertThat(response.isMissingNode())
                .as(operation + " answers " + actual.status() + ": " + actual.text())
                .isFalse();
        observedResponses.add(operation + " " + actual.status());
        String type = actual.header("Content-Type").split(";", 2)[0];
        JsonNode content = resolve(response).path("content");
        assertThat(content.has(type)).as(operation + " answers " + type).isTrue();
        if (type.endsWith("json")) {
            assertMatchesSchema(content.get(type).get("schema"), actual.json());
        }
    }

    void assertMatchesSchema(JsonNode schema, JsonNode json) {
        assertThat(schema(schema).validate(json)).as(json.toPrettyString()).isEmpty();
    }

    boolean accepts(JsonNode schema, JsonNode json) {
        return schema(schema).validate(json).isEmpty();
    }

    /** Returns the documented responses that were never observed, for example "GET /nodes 503". */
    Set<String> unobservedResponses() {
        Set<String> documented = new TreeSet<>();
        operations()
                .forEach((operation, node) -> node.get("responses")
                        .fieldNames()
                        .forEachRemaining(status -> documented.add(operation + " " + status)));
        documented.removeAll(observedResponses);
        return documented;
    }

    JsonNode resolve(JsonNode node) {
        if (!node.has("$ref")) {
            return node;
        }
        JsonNode found = root.at(node.get("$ref").textValue().substring(1));
        assertThat(found.isMissingNode()).as(node.toString()).isFalse();
        return resolve(found);
    }

    /** Compiles the schema so that its references resolve to this document's components. */
    private Schema schema(JsonNode schema) {
        ObjectNode whole = HttpJson.newObject();
        whole.putArray("allOf").add(schema);
        whole.set("components", root.get("components"));
        return registry.getSchema(whole);
    }
}
