package io.kvcluster.kubeapi.error;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.util.List;
import java.util.stream.Collectors;

/** A failed request: an HTTP status code, a reason and a message, sent to the client as a Kubernetes Status. */
public final class ApiError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Identifies the object of a request in the message and details of a Status. */
    public record Subject(String group, String resource, String kind, String name) {
        String groupResource() {
            return group.isEmpty() ? resource : resource + "." + group;
        }

        String groupKind() {
            return group.isEmpty() ? kind : kind + "." + group;
        }
    }

    private final int code;
    private final String reason;
    private final transient ObjectNode details;

    private ApiError(int code, String reason, String message, ObjectNode details) {
        super(message, null, false, false);
        this.code = code;
        this.reason = reason;
        this.details = details;
    }

    public int code() {
        return code;
    }

    public String reason() {
        return reason;
    }

    public ObjectNode toStatus() {
        ObjectNode status = Json.object();
        status.put("kind", "Status").put("apiVersion", "v1").putObject("metadata");
        status.put("status", "Failure").put("message", getMessage());
        if (!reason.isEmpty()) {
            status.put("reason", reason);
        }
        if (!details.isEmpty()) {
            status.set("details", details);
        }
        status.put("code", code);
        return status;
    }

    public static ApiError notFound(Subject subject) {
        return new ApiError(
                404,
                "NotFound",
                subject.groupResource() + " \"" + subject.name() + "\" not found",
                named(subject, subject.resource()));
    }

    public static ApiError unauthorized(String detail) {
        return new ApiError(401, "Unauthorized", detail, Json.object());
    }

    public static ApiError noSuchPath() {
        return new ApiError(404, "NotFound", "the server could not find the requested resource", Json.object());
    }

    public static ApiError alreadyExists(Subject subject) {
        return new ApiError(
                409,
                "AlreadyExists",
                subject.groupResource() + " \"" + subject.name() + "\" already exists",
                named(subject, subject.resource()));
    }

    public static ApiError conflict(Subject subject, String detail) {
        return new ApiError(
                409,
                "Conflict",
                "Operation cannot be fulfilled on " + subject.groupResource() + " \"" + subject.name() + "\": "
                        + detail,
                named(subject, subject.resource()));
    }

    public static ApiError stale(Subject subject) {
        return conflict(
                subject, "the object has been modified; please apply your changes to the latest version and try again");
    }

    /**
     * A server-side apply conflict. Lists each conflicting field after its manager, as in {@code conflict with "x"
     * using apps/v1}.
     */
    public static ApiError applyConflict(List<FieldConflict> conflicts) {
        ObjectNode details = Json.object();
        var causes = details.putArray("causes");
        for (FieldConflict conflict : conflicts) {
            causes.addObject()
                    .put("reason", "FieldManagerConflict")
                    .put("message", conflict.with())
                    .put("field", conflict.field());
        }
        String message = conflicts.size() == 1
                ? "Apply failed with 1 conflict: " + conflicts.getFirst().with() + ": "
                        + conflicts.getFirst().field()
                : "Apply failed with " + conflicts.size() + " conflicts: " + byManager(conflicts);
        return new ApiError(409, "Conflict", message, details);
    }

    /** A field that an apply would change although another manager owns it. */
    public record FieldConflict(String with, String field) {}

    private static String byManager(List<FieldConflict> conflicts) {
        return conflicts.stream()
                .collect(Collectors.groupingBy(FieldConflict::with, java.util.TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(e -> (e.getValue().size() == 1 ? e.getKey() : e.getKey().replaceFirst("conflict", "conflicts"))
                        + (e.getValue().size() == 1 ? ": " : ":\n- ")
                        + e.getValue().stream().map(FieldConflict::field).collect(Collectors.joining("\n- ")))
                .collect(Collectors.joining("\n"));
    }

    public static ApiError invalid(Subject subject, List<FieldError> errors) {
        ObjectNode details = named(subject, subject.kind());
        var causes = details.putArray("causes");
        for (FieldError error : errors) {
            causes.addObject()
                    .put("reason", error.kind().cause())
                    .put("message", error.message())
                    .put("field", error.field());
        }
        String all = errors.stream().map(FieldError::toString).distinct().collect(Collectors.joining(", "));
        String list = errors.size() == 1 ? all : "[" + all + "]";
        return new ApiError(
                422, "Invalid", subject.groupKind() + " \"" + subject.name() + "\" is invalid: " + list, details);
    }

    /** A patch cannot be applied to the object. */
    public static ApiError unprocessable(Subject subject, String detail) {
        return new ApiError(
                422,
                "Invalid",
                "the server rejected our request due to an error in our request: " + detail,
                named(subject, subject.kind()));
    }

    public static ApiError badRequest(String message) {
        return new ApiError(400, "BadRequest", message, Json.object());
    }

    public static ApiError forbidden(Subject subject, String detail) {
        return new ApiError(
                403,
                "Forbidden",
                subject.groupResource() + " \"" + subject.name() + "\" is forbidden: " + detail,
                named(subject, subject.resource()));
    }

    /** A create request in a terminating namespace. */
    public static ApiError terminating(Subject subject, String namespace) {
        ApiError error = forbidden(
                subject, "unable to create new content in namespace " + namespace + " because it is being terminated");
        error.details
                .putArray("causes")
                .addObject()
                .put("reason", "NamespaceTerminating")
                .put("message", "namespace " + namespace + " is being terminated")
                .put("field", "metadata.namespace");
        return error;
    }

    /** A server-side apply contains fields that are not in the schema. kube-apiserver also responds with 500. */
    public static ApiError undeclaredFields(String object, List<String> fields) {
        String each = fields.stream()
                .map(field -> "." + field + ": field not declared in schema")
                .collect(Collectors.joining("\n  "));
        return new ApiError(
                500,
                "",
                "failed to create typed patch object (" + object + "): "
                        + (fields.size() == 1 ? each : "errors:\n  " + each),
                Json.object());
    }

    public static ApiError forbiddenRequest(String detail) {
        return new ApiError(403, "Forbidden", detail, Json.object());
    }

    /**
     * An eviction would violate the pod's disruption budget.
     *
     * @param seconds retry delay; 0 omits the hint
     */
    public static ApiError disruptionBudgetViolation(String detail, int seconds) {
        ObjectNode details = Json.object();
        details.putArray("causes").addObject().put("reason", "DisruptionBudget").put("message", detail);
        if (seconds > 0) {
            details.put("retryAfterSeconds", seconds);
        }
        return new ApiError(
                429, "TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.", details);
    }

    public static ApiError multipleDisruptionBudgets() {
        return new ApiError(
                500,
                "",
                "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
                Json.object());
    }

    public static ApiError methodNotAllowed() {
        return new ApiError(
                405,
                "MethodNotAllowed",
                "the server does not allow this method on the requested resource",
                Json.object());
    }

    public static ApiError unsupportedMediaType(String message) {
        return new ApiError(415, "UnsupportedMediaType", message, Json.object());
    }

    public static ApiError tooLarge(String message) {
        return new ApiError(413, "RequestEntityTooLarge", message, Json.object());
    }

    public static ApiError expired(String message) {
        return new ApiError(410, "Expired", message, Json.object());
    }

    public static ApiError unavailable(String message) {
        return new ApiError(503, "ServiceUnavailable", message, Json.object());
    }

    public static ApiError notImplemented(String message) {
        return new ApiError(501, "NotImplemented", message, Json.object());
    }

    public static ApiError internal(String message) {
        ObjectNode details = Json.object();
        details.putArray("causes").addObject().put("message", message);
        return new ApiError(500, "InternalError", "Internal error occurred: " + message, details);
    }

    /**
     * An admission webhook denied the write.
     *
     * @param status the Status from the webhook, which may be missing or incomplete
     */
    public static ApiError denied(String webhook, JsonNode status) {
        String detail =
                Json.text(status, "message").isEmpty() ? Json.text(status, "reason") : Json.text(status, "message");
        return new ApiError(
                Math.max(400, status.path("code").asInt(0)),
                Json.text(status, "reason"),
                "admission webhook \"" + webhook + "\" denied the request"
                        + (detail.isEmpty() ? " without explanation" : ": " + detail),
                status.path("details") instanceof ObjectNode details ? details : Json.object());
    }

    private static ObjectNode named(Subject subject, String kind) {
        ObjectNode details = Json.object().put("name", subject.name());
        if (!subject.group().isEmpty()) {
            details.put("group", subject.group());
        }
        return details.put("kind", kind);
    }
}
