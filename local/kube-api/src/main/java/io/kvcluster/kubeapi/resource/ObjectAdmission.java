package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.cel.CelRules;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.schema.Schema;
import io.kvcluster.kubeapi.schema.Shaping;
import io.kvcluster.kubeapi.schema.Validator;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The checks before an object is stored: unknown fields, defaults, the kind's strategy, schema and CEL rules. */
final class ObjectAdmission {
    private ObjectAdmission() {}

    /**
     * Removes unknown fields. Changes the object.
     *
     * @return warnings about them, when the request asked for warnings
     * @throws ApiError 400 about unknown fields when the request is strict, or about a field of the wrong type
     */
    static List<String> decode(ObjectNode object, ResourceKind kind, WriteOptions options) {
        List<String> unknown = Shaping.prune(object, kind.schema()).stream()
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

    /** The same for the result of a patch. @throws ApiError 422 about unknown fields when the request is strict; else as {@link #decode} */
    static List<String> decodePatched(ObjectNode object, ResourceKind kind, WriteOptions options) {
        if (options.unknownFields() == WriteOptions.UnknownFields.STRICT) {
            List<String> unknown = Shaping.prune(object.deepCopy(), kind.schema());
            if (!unknown.isEmpty()) {
                throw ApiError.invalid(
                        kind.about(Json.text(object, "metadata", "name")),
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
     * An apply says of each of its fields that it is to be there.
     *
     * @param namespace as the request names it, which may be not at all
     * @throws ApiError 500 about fields that the schema does not have
     */
    static List<String> decodeApplied(ObjectNode config, String namespace, ResourceKind kind, WriteOptions options) {
        List<String> unknown = Shaping.prune(config.deepCopy(), kind.schema());
        if (!unknown.isEmpty()) {
            throw ApiError.undeclared(
                    namespace + "/" + Json.text(config, "metadata", "name") + "; " + kind.apiVersion() + ", Kind="
                            + kind.kind(),
                    unknown);
        }
        return decode(config, kind, options);
    }

    private static ObjectNode withoutNulls(ObjectNode object, ResourceKind kind) {
        ObjectNode copy = object.deepCopy();
        Shaping.applyDefaults(copy, kind.schema());
        return copy;
    }

    private static ApiError undecodable(ResourceKind kind, String why) {
        return ApiError.badRequest(kind.kind() + " in version \"" + kind.version() + "\" cannot be handled as a "
                + kind.kind() + ": " + why);
    }

    /**
     * Completes and checks the object. Changes it.
     *
     * @throws ApiError 422 with everything that is wrong
     */
    static void admit(ObjectNode object, @Nullable ObjectNode old, ResourceKind kind, Transaction tx) {
        Schema schema = kind.schema();
        MetadataValidation.dropEmpty(object);
        Shaping.applyDefaults(object, schema);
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
            throw ApiError.invalid(kind.about(Json.text(object, "metadata", "name")), errors);
        }
    }

    private static void checkRules(
            ObjectNode object, @Nullable ObjectNode old, Schema schema, List<FieldError> errors) {
        if (!CelRules.any(schema)) {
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
