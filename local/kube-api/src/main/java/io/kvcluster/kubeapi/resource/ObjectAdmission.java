package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.cel.CelRules;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.schema.Schema;
import io.kvcluster.kubeapi.schema.SchemaNormalizer;
import io.kvcluster.kubeapi.schema.Validator;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prepares and validates an object before it is stored: unknown fields, defaults, kind strategy, schema and CEL rules.
 */
final class ObjectAdmission {
    private ObjectAdmission() {}

    /**
     * Removes unknown fields in place.
     *
     * @return warnings for the unknown fields, if the request uses {@code fieldValidation=Warn}
     * @throws ApiError 400 if a field has the wrong type, or a strict request has unknown fields
     */
    static List<String> decode(ObjectNode object, ResourceKind kind, WriteOptions options) {
        List<String> unknown = SchemaNormalizer.prune(object, kind.schema()).stream()
                .map(path -> "unknown field \"" + path + "\"")
                .toList();
        if (!unknown.isEmpty() && options.unknownFields() == WriteOptions.UnknownFields.STRICT) {
            throw undecodable(kind, "strict decoding error: " + unknown.stream().collect(Collectors.joining(", ")));
        }
        if (!kind.custom()) {
            Validator.validate(withoutNulls(object, kind), kind.schema()).stream()
                    .findFirst()
                    .ifPresent(error -> {
                        throw undecodable(kind, error.toString());
                    });
        }
        return options.unknownFields() == WriteOptions.UnknownFields.WARN ? unknown : List.of();
    }

    /**
     * Like {@link #decode}, for the result of a patch.
     *
     * @throws ApiError 422 if a strict request has unknown fields; otherwise as for {@link #decode}
     */
    static List<String> decodePatched(ObjectNode object, ResourceKind kind, WriteOptions options) {
        if (options.unknownFields() == WriteOptions.UnknownFields.STRICT) {
            List<String> unknown = SchemaNormalizer.prune(object.deepCopy(), kind.schema());
            if (!unknown.isEmpty()) {
                throw ApiError.invalid(
                        kind.subject(Json.text(object, "metadata", "name")),
                        List.of(FieldError.invalid(
                                "patch",
                                "\"" + object.toString().replace("\"", "\\\"") + "\"",
                                "strict decoding error: "
                                        + unknown.stream()
                                                .map(path -> "unknown field \"" + path + "\"")
                                                .collect(Collectors.joining(", ")))));
            }
        }
        return decode(object, kind, options);
    }

    /**
     * Like {@link #decode}, for server-side apply, which always rejects unknown fields.
     *
     * @param namespace the namespace in the applied object, possibly empty
     * @throws ApiError 500 if a field is not in the schema
     */
    static List<String> decodeApplied(ObjectNode config, String namespace, ResourceKind kind, WriteOptions options) {
        List<String> unknown = SchemaNormalizer.prune(config.deepCopy(), kind.schema());
        if (!unknown.isEmpty()) {
            throw ApiError.undeclaredFields(
                    namespace + "/" + Json.text(config, "metadata", "name") + "; " + kind.apiVersion() + ", Kind="
                            + kind.kind(),
                    unknown);
        }
        return decode(config, kind, options);
    }

    private static ObjectNode withoutNulls(ObjectNode object, ResourceKind kind) {
        ObjectNode copy = object.deepCopy();
        SchemaNormalizer.applyDefaults(copy, kind.schema());
        return copy;
    }

    private static ApiError undecodable(ResourceKind kind, String why) {
        return ApiError.badRequest(kind.kind() + " in version \"" + kind.version() + "\" cannot be handled as a "
                + kind.kind() + ": " + why);
    }

    /**
     * Applies defaults in place and validates the object.
     *
     * @throws ApiError 422 with all validation errors
     */
    static void admit(ObjectNode object, @Nullable ObjectNode old, ResourceKind kind, Transaction tx) {
        Schema schema = kind.schema();
        MetadataValidation.dropEmpty(object);
        SchemaNormalizer.applyDefaults(object, schema);
        KindStrategy strategy = kind.behaviour().strategy();
        strategy.prepare(object, old, tx);
        List<FieldError> errors = new ArrayList<>(MetadataValidation.check(object, kind));
        if (old != null) {
            errors.addAll(MetadataValidation.checkFinalizers(object, old));
        }
        if (kind.custom()) {
            errors.addAll(Validator.validate(object, schema));
            errors.addAll(Scaling.check(kind, object));
            checkRules(object, old, schema, errors);
        }
        errors.addAll(strategy.validate(object, old));
        if (!errors.isEmpty()) {
            throw ApiError.invalid(kind.subject(Json.text(object, "metadata", "name")), errors);
        }
    }

    private static void checkRules(
            ObjectNode object, @Nullable ObjectNode old, Schema schema, List<FieldError> errors) {
        if (!CelRules.hasRules(schema)) {
            return;
        }
        if (errors.stream().anyMatch(error -> error.kind().blocksRules())) {
            errors.add(FieldError.invalid(
                    "<nil>",
                    "null",
                    "some validation rules were not checked because the object was invalid; correct the existing errors"
                            + " to complete validation"));
        } else {
            errors.addAll(CelRules.check(object, old, schema));
        }
    }
}
