package io.kvcluster.client.bulk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.ValueType;
import io.kvcluster.client.records.Escapes;
import java.util.Base64;
import java.util.regex.Pattern;

/** Converts keys and values to text: UTF-8 if valid, otherwise base64 with a marker. */
public final class KeyText {
    private static final int MAX_MESSAGE_CODE_POINTS = 100;
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\p{L}\\p{N}_@%+=:,./-]+");

    private KeyText() {}

    /** Formats a key for an error message. A long key is truncated and followed by its size. */
    public static String abbreviated(ByteString key) {
        String text = unescaped(key);
        return text.codePointCount(0, text.length()) <= MAX_MESSAGE_CODE_POINTS
                ? Escapes.field(text)
                : Escapes.field(text.substring(0, text.offsetByCodePoints(0, MAX_MESSAGE_CODE_POINTS))) + "… ("
                        + key.size() + " bytes)";
    }

    /** Formats bytes for display, on one line. The result is ambiguous, because a text key may also start with "base64:". */
    public static String of(ByteString key) {
        return Escapes.field(unescaped(key));
    }

    /** Formats a key for a suggested command. Bash and zsh decode the escapes within {@code $'…'}. */
    public static String argument(ByteString key) {
        String text = of(key);
        return PLAIN_WORD.matcher(text).matches() ? text : "$'" + text.replace("'", "\\'") + "'";
    }

    private static String unescaped(ByteString key) {
        return key.isValidUtf8()
                ? key.toStringUtf8()
                : "base64:" + Base64.getEncoder().encodeToString(key.toByteArray());
    }

    public static void write(ObjectNode json, ByteString key) {
        write(json, "key", "keyEncoding", key);
    }

    public static void write(ObjectNode json, String field, String encodingField, ByteString bytes) {
        if (bytes.isValidUtf8()) {
            json.put(field, bytes.toStringUtf8());
        } else {
            json.put(field, Base64.getEncoder().encodeToString(bytes.toByteArray()))
                    .put(encodingField, "base64");
        }
    }

    static ByteString read(JsonNode json) {
        return read(json, "key", "keyEncoding");
    }

    static ByteString read(JsonNode json, String field, String encodingField) {
        JsonNode key = json.path(field);
        if (!key.isTextual()) {
            throw new IllegalArgumentException("field \"" + field + "\" must be a string");
        }
        return json.path(encodingField).asText("").equals("base64")
                ? ByteString.copyFrom(Base64.getDecoder().decode(key.textValue()))
                : ByteString.copyFromUtf8(key.textValue());
    }

    /** Adds the field {@code valueType}, unless the value is a string. */
    public static void writeType(ObjectNode json, ValueType type) {
        if (type != ValueType.STRING) {
            json.put("valueType", type.text());
        }
    }
}
