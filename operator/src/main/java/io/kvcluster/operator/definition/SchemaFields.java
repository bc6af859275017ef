package io.kvcluster.operator.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.List;

/** Compares structural schemas, and removes fields from values that a schema does not declare. */
final class SchemaFields {
    private SchemaFields() {}

    /** Returns the paths that only {@code own} declares, without descending into them. */
    static List<String> missing(JsonNode served, JsonNode own) {
        List<String> missing = new ArrayList<>();
        collect(served, own, "", missing);
        return missing;
    }

    private static void collect(JsonNode served, JsonNode own, String path, List<String> missing) {
        if (preservesUnknownFields(served)) {
            return;
        }
        own.path("properties").properties().forEach(field -> {
            String here = path.isEmpty() ? field.getKey() : path + "." + field.getKey();
            JsonNode theirs = served.path("properties").path(field.getKey());
            if (theirs.isMissingNode()) {
                missing.add(here);
            } else {
                collect(theirs, field.getValue(), here, missing);
            }
        });
        if (own.path("items").isObject()) {
            collect(served.path("items"), own.path("items"), path + "[]", missing);
        }
    }

    /** Returns the value without the fields that the schema does not declare. */
    static JsonNode prune(JsonNode value, JsonNode schema) {
        if (preservesUnknownFields(schema)) {
            return value;
        }
        if (value instanceof ArrayNode list) {
            ArrayNode kept = list.arrayNode();
            list.forEach(item -> kept.add(prune(item, schema.path("items"))));
            return kept;
        }
        if (value instanceof ObjectNode object) {
            ObjectNode kept = object.objectNode();
            object.properties().stream()
                    .filter(field -> schema.path("properties").has(field.getKey()))
                    .forEach(field -> kept.set(
                            field.getKey(),
                            prune(field.getValue(), schema.path("properties").path(field.getKey()))));
            return kept;
        }
        return value;
    }

    static ObjectNode tree(Object value) {
        return Serialization.unmarshal(Serialization.asJson(value), ObjectNode.class);
    }

    private static boolean preservesUnknownFields(JsonNode schema) {
        return schema.isMissingNode()
                || schema.path("x-kubernetes-preserve-unknown-fields").asBoolean()
                || schema.has("additionalProperties");
    }
}
