package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Strict JSON parsing. Rejects trailing tokens, duplicate or unknown fields, and values of the wrong type. */
final class HttpJson {
    /** Fits the largest value in base64. The parser needs several bytes of heap for each character. */
    private static final int MAX_STRING_CHARACTERS = 5 * Limits.VALUE_BYTES / 2;

    /** Three times the tokens of the largest batch. A token of one character can become an object. */
    private static final int MAX_TOKENS = 54 * Limits.BATCH_OPERATIONS;

    static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(32)
                            .maxNameLength(256)
                            .maxNumberLength(100)
                            .maxStringLength(MAX_STRING_CHARACTERS)
                            .maxTokenCount(MAX_TOKENS)
                            .build())
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private HttpJson() {}

    /** @param known the allowed fields, in the order in which error messages list them */
    static ObjectNode object(Reader text, List<String> known) {
        JsonNode node;
        try (JsonParser parser = MAPPER.createParser(text)) {
            node = readTree(parser);
        } catch (JsonProcessingException e) {
            throw invalid("body", "", "JSON", "the body is not valid JSON: " + reason(e));
        } catch (IOException inMemory) {
            throw new UncheckedIOException(inMemory);
        }
        if (node == null) {
            throw invalid("body", "", "a JSON object with " + String.join(", ", known), "the body is empty");
        }
        return object("body", node, known);
    }

    private static @Nullable JsonNode readTree(JsonParser parser) throws IOException {
        try {
            return MAPPER.readTree(parser);
        } catch (StreamConstraintsException limit) {
            String path = parser.getParsingContext().pathAsPointer().toString();
            if (parser.currentTokenCount() > MAX_TOKENS && path.startsWith("/operations/")) {
                throw exceeded(
                        Reason.BATCH_TOO_MANY_OPERATIONS,
                        "operations",
                        MAX_TOKENS + " JSON tokens",
                        Limits.BATCH_OPERATIONS,
                        "operations");
            }
            if (parser.currentToken() == JsonToken.VALUE_STRING && path.endsWith("/value")) {
                String field = path.substring(1).replaceAll("/(\\d+)/", "[$1].");
                throw exceeded(
                        Reason.VALUE_TOO_LARGE,
                        field,
                        MAX_STRING_CHARACTERS + " characters",
                        Limits.VALUE_BYTES,
                        "bytes");
            }
            throw limit;
        }
    }

    private static InvalidRequestException exceeded(Reason reason, String field, String seen, int limit, String unit) {
        return new InvalidRequest(
                        reason,
                        field,
                        "more than " + seen,
                        Integer.toString(limit),
                        field + " has more than " + seen + "; the limit is " + limit + " " + unit)
                .toException();
    }

    static ObjectNode object(String field, JsonNode node, List<String> known) {
        if (!(node instanceof ObjectNode object)) {
            throw invalid(
                    field,
                    kind(node),
                    "a JSON object",
                    field + " is " + kind(node) + "; it must be a JSON object with " + String.join(", ", known));
        }
        for (Iterator<String> names = object.fieldNames(); names.hasNext(); ) {
            String name = names.next();
            if (!known.contains(name)) {
                throw invalid(
                        field + "." + InvalidRequest.shorten(name),
                        "",
                        String.join(", ", known),
                        field + " has an unknown field '" + InvalidRequest.shorten(name) + "'; the allowed fields are "
                                + String.join(", ", known));
            }
        }
        return object;
    }

    /** @param path the object's JSON path, for error messages */
    static String requiredText(String path, ObjectNode object, String name) {
        return text(path, object, name)
                .orElseThrow(() -> invalid(
                        path + "." + name, "", "a string", path + "." + name + " is missing; it must be a string"));
    }

    static Optional<String> text(String path, ObjectNode object, String name) {
        JsonNode node = object.get(name);
        if (node == null) {
            return Optional.empty();
        }
        if (!node.isTextual()) {
            throw invalid(
                    path + "." + name,
                    kind(node),
                    "a string",
                    path + "." + name + " is " + kind(node) + "; it must be a string");
        }
        return Optional.of(node.textValue());
    }

    /** Encodes a string as UTF-8, and rejects unpaired surrogates. */
    static byte[] utf8(String field, String text) {
        try {
            ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            byte[] out = new byte[bytes.remaining()];
            bytes.get(out);
            return out;
        } catch (CharacterCodingException e) {
            throw invalid(
                    field, "", "Unicode text", field + " contains an unpaired surrogate; send binary data as base64");
        }
    }

    static byte[] write(ObjectNode object) {
        try {
            return MAPPER.writeValueAsBytes(object);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("failed to serialize a JSON response", e);
        }
    }

    static ObjectNode newObject() {
        return MAPPER.createObjectNode();
    }

    static InvalidRequestException invalid(String field, String value, String limit, String message) {
        return new InvalidRequest(Reason.INVALID_BODY, field, value, limit, message).toException();
    }

    /** Describes a parse error with its line and column, without the document or class names. */
    private static String reason(JsonProcessingException e) {
        var location = e.getLocation();
        String at =
                location == null ? "" : " (line " + location.getLineNr() + ", column " + location.getColumnNr() + ")";
        String problem = e instanceof JsonEOFException
                ? "it ends too early"
                : InvalidRequest.shorten(e.getOriginalMessage().replaceFirst(": was expecting \\(JSON String.*", ""));
        return problem + at;
    }

    static String kind(JsonNode node) {
        return switch (node.getNodeType()) {
            case ARRAY -> "an array";
            case OBJECT -> "an object";
            case STRING -> "a string";
            case NUMBER -> "a number";
            case BOOLEAN -> "a boolean";
            case NULL -> "null";
            case MISSING, BINARY, POJO -> "nothing";
        };
    }
}
