package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContext.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses and evaluates write conditions: the {@code if-version} parameter and conditional headers (RFC 9110, 13.1). An
 * ETag is a quoted version.
 */
final class HttpCondition {
    /** The JSON field that holds the condition of a batch operation. */
    static final String JSON_FIELD = "ifVersion";

    private static final String IF_MATCH = "If-Match";
    private static final String IF_NONE_MATCH = "If-None-Match";
    private static final String IF_UNMODIFIED_SINCE = "If-Unmodified-Since";

    static final String ETAG = "ETag";

    /** No write gets this version, so a condition on it fails and reports the current version. */
    private static final long UNUSED_VERSION = -1;

    private static final int MAX_ATTEMPTS = 16;

    private HttpCondition() {}

    static boolean isList(String header) {
        return header.equals(IF_MATCH) || header.equals(IF_NONE_MATCH);
    }

    static String tag(long version) {
        return '"' + Long.toUnsignedString(version) + '"';
    }

    /** The condition of the first attempt of a {@link #write}; null for none. Reads ignore conditional headers. */
    static @Nullable Condition of(HttpCall call, Optional<String> parameter) {
        if (call.method().equals("GET") || call.method().equals("HEAD")) {
            return null;
        }
        // RFC 9110, 13.1.4: If-Match takes precedence. If-Modified-Since never applies to a write (13.1.3).
        call.header(IF_UNMODIFIED_SINCE)
                .filter(_ -> call.header(IF_MATCH).isEmpty())
                .ifPresent(date -> {
                    throw HttpParameters.refusal(
                            Reason.INVALID_PARAMETER,
                            IF_UNMODIFIED_SINCE,
                            date,
                            "omitted, because versions are not dates; use " + IF_MATCH);
                });
        List<Condition> given = new ArrayList<>();
        parameter.ifPresent(version -> given.add(version(HttpParameters.IF_VERSION, version)));
        call.header(IF_MATCH).ifPresent(tag -> given.add(match(tag.strip())));
        call.header(IF_NONE_MATCH).ifPresent(tag -> given.add(noneMatch(tag.strip())));
        if (given.size() > 1) {
            throw HttpParameters.refusal(
                    Reason.INVALID_IF_VERSION,
                    parameter.isPresent() ? HttpParameters.IF_VERSION : IF_MATCH,
                    parameter.or(() -> call.header(IF_MATCH)).orElse(""),
                    "the only condition; use one of " + HttpParameters.IF_VERSION + ", " + IF_MATCH + " or "
                            + IF_NONE_MATCH);
        }
        return given.isEmpty() ? null : given.getFirst();
    }

    /**
     * Returns the condition of a batch operation, or null if it has none.
     *
     * @param jsonPath the operation's JSON path, for error messages
     */
    static @Nullable Condition of(String jsonPath, ObjectNode operation) {
        JsonNode given = operation.get(JSON_FIELD);
        if (given == null) {
            return null;
        }
        if (given.isNull()) {
            throw HttpParameters.refusal(
                    Reason.INVALID_IF_VERSION,
                    jsonPath + "." + JSON_FIELD,
                    "null",
                    "a version, 0 for a key without a value, or absent for an unconditional write");
        }
        // Numbers are accepted too. Responses use strings, because some clients lose precision on large numbers.
        return version(jsonPath + "." + JSON_FIELD, given.asText());
    }

    /** Rejects conditional headers on a route that does not evaluate them. */
    static void rejectConditionalHeaders(HttpCall call, String why) {
        for (String name : List.of(IF_MATCH, IF_NONE_MATCH)) {
            call.header(name).ifPresent(value -> {
                throw HttpParameters.refusal(Reason.INVALID_IF_VERSION, name, value, "omitted, because " + why);
            });
        }
    }

    /**
     * Runs a write under the request's condition. The store compares with one version at a time. If it reports another version that
     * the header also accepts, the write is repeated with that one. Each attempt is atomic, and at most one is applied.
     */
    static Outcome write(HttpCall call, RequestContext first, Function<RequestContext, Outcome> attempt) {
        RequestContext context = first;
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            Outcome outcome = attempt.apply(context);
            if (!(outcome instanceof Outcome.NotApplied refused) || refused.reason() != Reason.VERSION_MISMATCH) {
                return outcome;
            }
            if (!accepts(call, refused.version())) {
                return explainWeakEtag(call, refused);
            }
            context = first.withCondition(new Condition.IfVersion(refused.version()));
        }
        return new Outcome.NotApplied(
                Reason.OVERLOADED,
                true,
                "the key changed " + MAX_ATTEMPTS + " times while its condition was evaluated; try again");
    }

    /** Returns true if a write may need several attempts; see {@link #write}. */
    static boolean hasEntityTags(Function<String, Optional<String>> headers) {
        return headers.apply(IF_MATCH).isPresent()
                || headers.apply(IF_NONE_MATCH).isPresent();
    }

    /** Rejects the conditions that {@link #write} cannot evaluate with one comparison. */
    static void requireOneAttempt(HttpCall call, String otherHeader) {
        for (String name : List.of(IF_MATCH, IF_NONE_MATCH)) {
            boolean isMatch = name.equals(IF_MATCH);
            if (tags(call, name)
                    .filter(tags -> !isMatch || tags.strongVersions().size() > 1)
                    .isPresent()) {
                throw HttpParameters.refusal(
                        Reason.INVALID_IF_VERSION,
                        name,
                        call.header(name).orElse(""),
                        (isMatch ? "* or one ETag" : "*") + " in a request with " + otherHeader);
            }
        }
    }

    private static boolean accepts(HttpCall call, long version) {
        return tags(call, IF_MATCH)
                        .filter(tags -> tags.strongVersions().contains(version))
                        .isPresent()
                || tags(call, IF_NONE_MATCH)
                        .filter(tags -> version == 0 || !tags.matchesWeakly(version))
                        .isPresent();
    }

    private static Outcome explainWeakEtag(HttpCall call, Outcome.NotApplied mismatch) {
        if (tags(call, IF_MATCH).filter(EntityTags::hasWeakTag).isEmpty()) {
            return mismatch;
        }
        return new Outcome.NotApplied(
                mismatch.reason(),
                false,
                "a weak ETag (W/\"...\") never matches in " + IF_MATCH
                        + ", so nothing was applied. A proxy that compresses"
                        + " responses makes ETags weak: send the version that you read as the parameter "
                        + HttpParameters.IF_VERSION + " instead",
                mismatch.version(),
                null);
    }

    /** Empty if the header is absent or {@code *}. */
    private static Optional<EntityTags> tags(HttpCall call, String header) {
        return call.header(header)
                .map(String::strip)
                .filter(text -> !text.equals("*"))
                .map(text -> EntityTags.parse(header, text));
    }

    private static Condition match(String text) {
        if (text.equals("*")) {
            return new Condition.IfExists();
        }
        List<Long> versions = EntityTags.parse(IF_MATCH, text).strongVersions();
        return new Condition.IfVersion(versions.isEmpty() ? UNUSED_VERSION : versions.getFirst());
    }

    /** A key without a value satisfies every If-None-Match. */
    private static Condition noneMatch(String text) {
        if (!text.equals("*")) {
            EntityTags _ = EntityTags.parse(IF_NONE_MATCH, text);
        }
        return new Condition.IfVersion(0);
    }

    static Condition.IfVersion version(String field, String text) {
        return new Condition.IfVersion(EntityTags.version(text)
                .orElseThrow(() ->
                        HttpParameters.refusal(Reason.INVALID_IF_VERSION, field, text, "an integer from 0 to 2^64-1")));
    }
}
