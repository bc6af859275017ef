package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Problem;
import java.util.Locale;
import java.util.Map;

/** Encodes a {@link Problem} as RFC 9457 JSON. */
final class HttpProblems {
    static final String CONTENT_TYPE = "application/problem+json";

    private static final String RETRY_AFTER = "Retry-After";

    /** Most transient errors clear within the failure detection time. */
    private static final String RETRY_AFTER_SECONDS = "1";

    private HttpProblems() {}

    static HttpReply toResponse(Problem problem) {
        return toResponse(problem, HttpJson.newObject());
    }

    /** @param more fields to append to the problem */
    static HttpReply toResponse(Problem problem, ObjectNode more) {
        return toResponse(problem, problem.httpStatus(), more);
    }

    /** @param status replaces the status of the problem's reason */
    static HttpReply toResponse(Problem problem, int status, ObjectNode more) {
        ObjectNode json = HttpJson.newObject();
        json.put("type", "urn:kvcluster:problem:" + dashed(problem.reason()));
        json.put("title", title(problem.reason()));
        json.put("status", status);
        write(problem, json);
        json.setAll(more);
        HttpReply response = new HttpReply(status, CONTENT_TYPE, HttpJson.write(json), Map.of(), false);
        Object leader = problem.details().get(Problem.LEADER_ADDRESS);
        if (leader != null) {
            // no Retry-After: the client can retry at the leader immediately
            return response.withHeader("X-KV-Leader", leader.toString());
        }
        boolean again = problem.effect() != Problem.Effect.READ_INCOMPLETE && problem.retryable();
        return again ? response.withHeader(RETRY_AFTER, RETRY_AFTER_SECONDS) : response;
    }

    /** Returns true for a problem response whose request can be repeated unchanged. */
    static boolean invitesRetry(HttpReply response) {
        return response.headers().containsKey(RETRY_AFTER);
    }

    /** Writes the fields common to problem responses and failed batch results. */
    static void write(Problem problem, ObjectNode json) {
        json.put("detail", problem.message());
        json.put("reason", problem.reason().name());
        problem.details().forEach(json::putPOJO);
        if (problem.effect() == Problem.Effect.MAYBE_APPLIED) {
            json.put("mayHaveBeenApplied", true);
        }
        json.put("retryable", problem.retryable());
    }

    private static String dashed(Reason reason) {
        return reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String title(Reason reason) {
        String words = reason.name().toLowerCase(Locale.ROOT).replace('_', ' ').replace("tls", "TLS");
        return Character.toUpperCase(words.charAt(0)) + words.substring(1);
    }
}
