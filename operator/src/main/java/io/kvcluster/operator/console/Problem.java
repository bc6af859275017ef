package io.kvcluster.operator.console;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * An error response in RFC 9457 format, as storage nodes use.
 *
 * @param extensions extension members: field, value, limit, leader
 */
record Problem(Reason reason, String detail, Map<String, Object> extensions) {
    private static final int MAX_VALUE_LENGTH = 64;

    /** These names are part of the API. Names shared with storage nodes have the same meaning. */
    enum Reason {
        KEY_EMPTY(400),
        KEY_TOO_LARGE(400),
        INVALID_KEY_ENCODING(400),
        INVALID_PARAMETER(400),
        NOT_POSSIBLE(400),
        CLUSTER_NOT_NAMED(400),
        UNAUTHENTICATED(401),
        FORBIDDEN(403),
        CLUSTER_NOT_FOUND(404),
        UNKNOWN_PATH(404),
        METHOD_NOT_ALLOWED(405),
        UNHEALTHY(503),
        STARTING(503),
        STANDBY(503),
        NO_RING(503),
        OVERLOADED(503);

        private final int code;

        Reason(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }
    }

    static Problem of(Reason reason, String detail) {
        return new Problem(reason, detail, Map.of());
    }

    /** Creates a validation error that names the field, the value and the rule. */
    static Problem of(Reason reason, String field, String value, String rule) {
        Map<String, Object> more = new LinkedHashMap<>();
        more.put("field", field);
        more.put("value", shortened(value));
        more.put("limit", rule);
        return new Problem(reason, field + " '" + shortened(value) + "' is invalid: it must be " + rule, more);
    }

    static Problem foreignHost(String host, String refusal) {
        return new Problem(
                Reason.FORBIDDEN,
                "Host '" + shortened(host) + "' " + refusal,
                Map.of("field", "Host", "value", shortened(host)));
    }

    ProblemException toException() {
        return new ProblemException(this);
    }

    ConsoleResponse toResponse() {
        String name = reason.name().toLowerCase(Locale.ROOT);
        String title = name.replace('_', ' ');
        boolean retryable = reason.code() == 503;
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", "urn:kvcluster:problem:" + name.replace('_', '-'));
        json.put("title", Character.toUpperCase(title.charAt(0)) + title.substring(1));
        json.put("status", reason.code());
        json.put("detail", detail);
        json.put("reason", reason.name());
        json.putAll(extensions);
        json.put("retryable", retryable);
        ConsoleResponse response =
                new ConsoleResponse(reason.code(), "application/problem+json", Json.bytes(json), Map.of());
        if (reason == Reason.UNAUTHENTICATED) {
            return response.with("WWW-Authenticate", "Bearer realm=\"kvcluster\"");
        }
        return retryable ? response.with("Retry-After", "1") : response;
    }

    private static String shortened(String value) {
        return value.length() <= MAX_VALUE_LENGTH
                ? value
                : value.substring(0, MAX_VALUE_LENGTH) + "… (" + value.length() + " characters)";
    }

    /** Aborts an endpoint with an error response. */
    static final class ProblemException extends RuntimeException {
        private final transient Problem problem;

        private ProblemException(Problem problem) {
            super(problem.detail(), null, false, false);
            this.problem = problem;
        }

        Problem problem() {
            return problem;
        }
    }
}
