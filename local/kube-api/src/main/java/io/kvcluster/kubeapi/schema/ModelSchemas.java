package io.kvcluster.kubeapi.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.kvcluster.kubeapi.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Derives structural schemas of built-in kinds from the fabric8 model classes and {@link ModelTraits}. Thread-safe. */
public final class ModelSchemas {
    private static final String DATE_TIME = "date-time";
    /** Schema of {@code metadata}, shared by all kinds. */
    public static final Schema METADATA = new ModelSchemas(new ModelTraits()).of(ObjectMeta.class);

    private final ModelTraits traits;
    private final Map<Class<?>, ObjectNode> cache = new HashMap<>();

    public ModelSchemas(ModelTraits traits) {
        this.traits = traits;
    }

    /** Returns the schema of a model class. */
    public synchronized Schema of(Class<?> model) {
        return Schema.of(describe(Json.MAPPER.constructType(model)));
    }

    private ObjectNode describe(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (raw == String.class) {
            return scalar("string");
        }
        if (raw == Integer.class || raw == int.class) {
            return scalar("integer").put("format", "int32");
        }
        if (raw == Long.class || raw == long.class) {
            return scalar("integer").put("format", "int64");
        }
        if (raw == Boolean.class || raw == boolean.class) {
            return scalar("boolean");
        }
        if (raw == Double.class || raw == Float.class) {
            return scalar("number");
        }
        if (raw == IntOrString.class || raw == Quantity.class) {
            return Json.object().put("x-kubernetes-int-or-string", true);
        }
        if (type.isMapLikeType()) {
            ObjectNode map = scalar("object");
            map.set("additionalProperties", describe(type.getContentType()));
            return map;
        }
        if (type.isCollectionLikeType()) {
            ObjectNode list = scalar("array");
            list.set("items", describe(type.getContentType()));
            return list;
        }
        if (raw.getSimpleName().equals("MicroTime")) {
            return scalar("string").put("format", DATE_TIME);
        }
        boolean opaque = raw == Object.class || raw.isInterface() || raw == JSONSchemaProps.class || raw.isEnum();
        if (opaque || !raw.getName().startsWith("io.fabric8.kubernetes.api.model")) {
            return Json.object().put("x-kubernetes-preserve-unknown-fields", true);
        }
        ObjectNode done = cache.get(raw);
        if (done == null) {
            done = describeClass(raw, type);
            cache.put(raw, done);
        }
        return done.deepCopy();
    }

    private ObjectNode describeClass(Class<?> raw, JavaType type) {
        String name = raw.getSimpleName();
        ObjectNode schema = scalar("object");
        if (traits.isAtomicType(name)) {
            schema.put("x-kubernetes-map-type", "atomic");
        }
        ObjectNode properties = schema.putObject("properties");
        for (BeanPropertyDefinition property :
                Json.MAPPER.getSerializationConfig().introspect(type).findProperties()) {
            if (property.getName().equals("additionalProperties")) {
                continue;
            }
            ObjectNode value = describe(property.getPrimaryType());
            decorate(name, property.getName(), value);
            properties.set(property.getName(), value);
        }
        if (properties.isEmpty()) {
            schema.put("x-kubernetes-preserve-unknown-fields", true);
        }
        return schema;
    }

    private void decorate(String type, String field, ObjectNode schema) {
        ModelTraits.Merge merge = traits.merge(type, field);
        if (merge != null) {
            schema.put("x-kubernetes-patch-strategy", "merge");
            if (merge.keys().isEmpty()) {
                schema.put("x-kubernetes-list-type", "set");
            } else {
                schema.put("x-kubernetes-list-type", "map").put("x-kubernetes-patch-merge-key", merge.patchKey());
                merge.keys().forEach(schema.withArray("x-kubernetes-list-map-keys")::add);
            }
        }
        if (traits.isAtomicField(type, field)) {
            schema.put("x-kubernetes-map-type", "atomic");
        }
        String defaultJson = traits.defaultOf(type, field);
        if (defaultJson != null) {
            try {
                schema.set("default", Json.parse(defaultJson.getBytes(StandardCharsets.UTF_8)));
            } catch (JsonProcessingException e) {
                throw new IllegalStateException("invalid JSON in the default value of " + type + "." + field, e);
            }
        }
        if (List.of("creationTimestamp", "deletionTimestamp").contains(field)) {
            schema.put("format", DATE_TIME);
        }
    }

    private static ObjectNode scalar(String type) {
        return Json.object().put("type", type);
    }
}
