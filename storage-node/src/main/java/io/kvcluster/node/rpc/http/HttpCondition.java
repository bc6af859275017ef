package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContext.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The condition of a write: its parameter, or a conditional header (RFC 9110, 13.1) with the version that an answer showed as ETag. */
final class HttpCondition {
    /** Of an operation in a batch. */
    static final String MEMBER = "ifVersion";

    private static final String IF_MATCH = "If-Match";
    private static final String IF_NONE_MATCH = "If-None-Match";
    private static final String IF_UNMODIFIED_SINCE = "If-Unmodified-Since";

    static final String ETAG = "ETag";

    private HttpCondition() {}

    static String tag(long version) {
        return '"' + Long.toUnsignedString(version) + '"';
    }

    /** Null for none. Reads ignore such headers. */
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
                            "absent: versions are no dates, so use " + IF_MATCH);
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
                    "the only condition: " + HttpParameters.IF_VERSION + ", " + IF_MATCH + " or " + IF_NONE_MATCH);
        }
        return given.isEmpty() ? null : given.getFirst();
    }

    /** Of one operation of a batch; null for none. @param at the operation, as the client would name it */
    static @Nullable Condition of(String at, ObjectNode operation) {
        JsonNode given = operation.get(MEMBER);
        if (given == null) {
            return null;
        }
        if (given.isNull()) {
            throw HttpParameters.refusal(
                    Reason.INVALID_IF_VERSION,
                    at + "." + MEMBER,
                    "null",
                    "a version, 0 for a key without a value, or absent for an unconditional write");
        }
        // A number is taken as it is written; large ones lose digits in some clients, which is why answers have texts.
        return version(at + "." + MEMBER, given.asText());
    }

    /** A header or parameter would be the condition of each operation, which nobody means. */
    static void refuseOfBatch(RequestContext context) {
        if (context.condition() != null) {
            throw HttpParameters.refusal(
                    Reason.INVALID_IF_VERSION, IF_MATCH, "", "absent: each operation of a batch has its own " + MEMBER);
        }
    }

    private static Condition match(String tag) {
        if (tag.equals("*")) {
            return new Condition.IfExists();
        }
        if (tag.startsWith("W/")) {
            throw HttpParameters.refusal(
                    Reason.INVALID_IF_VERSION,
                    IF_MATCH,
                    tag,
                    "a strong ETag. A proxy that compresses responses makes ETags weak: remove the W/, or use the parameter "
                            + HttpParameters.IF_VERSION);
        }
        boolean quoted = tag.length() > 2 && tag.startsWith("\"") && tag.endsWith("\"");
        if (!quoted) {
            throw HttpParameters.refusal(
                    Reason.INVALID_IF_VERSION, IF_MATCH, tag, "* or one ETag of this key, as \"123\" with its quotes");
        }
        return version(IF_MATCH, tag.substring(1, tag.length() - 1));
    }

    private static Condition noneMatch(String tag) {
        if (!tag.equals("*")) {
            throw HttpParameters.refusal(
                    Reason.INVALID_IF_VERSION, IF_NONE_MATCH, tag, "*, for a key that has no value yet");
        }
        return new Condition.IfVersion(0);
    }

    private static Condition version(String field, String text) {
        try {
            if (text.startsWith("+")) {
                throw new NumberFormatException();
            }
            return new Condition.IfVersion(Long.parseUnsignedLong(text));
        } catch (NumberFormatException e) {
            throw HttpParameters.refusal(Reason.INVALID_IF_VERSION, field, text, "a whole number from 0 to 2^64-1");
        }
    }
}
