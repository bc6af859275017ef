package io.kvcluster.kubeapi.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/** Prunes unknown fields and invalid nulls from an object and applies defaults. Modifies the object in place. */
public final class SchemaNormalizer {
    private SchemaNormalizer() {}

    /**
     * Removes all fields that the schema does not declare.
     *
     * @return the paths of the removed fields, in traversal order
     */
    public static List<String> prune(ObjectNode object, Schema schema) {
        List<String> unknown = new ArrayList<>();
        prune(object, schema, "", unknown);
        return unknown;
    }

    private static void prune(JsonNode value, Schema schema, String path, List<String> unknown) {
        if (value instanceof ObjectNode object) {
            boolean open =
                    schema.preservesUnknownFields() || schema.type() == Schema.Type.ANY && schema.additional() == null;
            List<String> names = new ArrayList<>();
            object.fieldNames().forEachRemaining(names::add);
            for (String name : names) {
                String here = path.isEmpty() ? name : path + "." + name;
                boolean known = schema.declares(name)
                        || schema.additional() != null
                        || schema.embedsResource()
                                && List.of("apiVersion", "kind", "metadata").contains(name);
                if (known || open) {
                    prune(object.get(name), schema.field(name), here, unknown);
                } else {
                    object.remove(name);
                    unknown.add(here);
                }
            }
        } else if (value instanceof ArrayNode list) {
            for (int i = 0; i < list.size(); i++) {
                prune(list.get(i), schema.item(), path + "[" + i + "]", unknown);
            }
        }
    }

    /** Removes nulls from non-nullable fields, then sets defaults for missing fields. */
    public static void applyDefaults(JsonNode value, Schema schema) {
        if (value instanceof ObjectNode object) {
            dropNulls(object, schema);
            schema.properties().forEach((name, property) -> {
                JsonNode missing = property.defaultValue();
                if (missing != null && !object.has(name)) {
                    object.set(name, missing.deepCopy());
                }
            });
            object.properties().forEach(field -> applyDefaults(field.getValue(), schema.field(field.getKey())));
        } else if (value instanceof ArrayNode list) {
            list.forEach(item -> applyDefaults(item, schema.item()));
        }
    }

    private static void dropNulls(ObjectNode object, Schema schema) {
        List<String> nulls = new ArrayList<>();
        object.properties().forEach(field -> {
            Schema property = schema.field(field.getKey());
            boolean known = schema.declares(field.getKey()) || schema.additional() != null;
            if (field.getValue().isNull() && known && !property.nullable() && !property.preservesUnknownFields()) {
                nulls.add(field.getKey());
            }
        });
        object.remove(nulls);
    }
}
