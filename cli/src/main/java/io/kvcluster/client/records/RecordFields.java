package io.kvcluster.client.records;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one JSON object or the cells of one CSV row. A {@link RecordSchema} consumes the fields that it understands.
 * Remaining fields are an error, because their data would be lost.
 */
final class RecordFields {
    private final Map<String, Field> remaining = new LinkedHashMap<>();
    private final long line;
    private String key = "";

    enum Kind {
        TEXT,
        NUMBER,
        NULL,
        /** An object, an array, true or false; its text is JSON. */
        OTHER
    }

    /** @param text the value; a number keeps its original notation */
    record Field(Kind kind, String text) {}

    /** @param line the line on which the record starts, counting from 1 */
    RecordFields(long line) {
        this.line = line;
    }

    long line() {
        return line;
    }

    void put(String name, Field member) throws IOException {
        if (remaining.putIfAbsent(name, member) != null) {
            throw error("\"" + name + "\" occurs twice; remove one");
        }
    }

    boolean has(String name) {
        return remaining.containsKey(name);
    }

    boolean hasOnly(Set<String> names) {
        return names.containsAll(remaining.keySet());
    }

    void drop(Set<String> names) {
        remaining.keySet().removeAll(names);
    }

    @Nullable Field take(String name) {
        return remaining.remove(name);
    }

    /** Consumes a required string field. */
    String text(String name) throws IOException {
        Field member = take(name);
        if (member == null) {
            throw error(
                    "\"" + name + "\" is missing" + (remaining.isEmpty() ? "" : "; found only " + remaining.keySet()));
        }
        if (member.kind() != Kind.TEXT) {
            throw error("\"" + name + "\" is " + abbreviate(member) + ", but must be a string");
        }
        return member.text();
    }

    /** Consumes an optional string field. */
    Optional<String> optionalText(String name) throws IOException {
        Field member = remaining.get(name);
        if (member == null || member.kind() == Kind.NULL) {
            remaining.remove(name);
            return Optional.empty();
        }
        return Optional.of(text(name));
    }

    /** Consumes an optional integer field, which defaults to 0. */
    long number(String name) throws IOException {
        Field member = take(name);
        if (member == null) {
            return 0;
        }
        try {
            return Long.parseLong(member.text());
        } catch (NumberFormatException _) {
            throw error("\"" + name + "\" is " + abbreviate(member) + ", but must be an integer from -2^63 to 2^63-1");
        }
    }

    /** Consumes an optional unsigned 64-bit integer field, which defaults to 0. */
    long unsigned(String name) throws IOException {
        Field member = take(name);
        try {
            return member == null ? 0 : Long.parseUnsignedLong(member.text());
        } catch (NumberFormatException _) {
            throw error("\"" + name + "\" is " + member.text() + ", but must be a non-negative integer");
        }
    }

    /** Returns the text of a field without consuming it, or an empty string if it is missing. */
    String peek(String name) {
        Field member = remaining.get(name);
        return member == null ? "" : member.text();
    }

    /** Converts text to a key, and remembers the key for error messages. */
    ByteString key(String text, boolean base64) throws IOException {
        ByteString bytes = bytes(text, base64, "the key");
        key = base64 && !bytes.isValidUtf8() ? text : bytes.toStringUtf8();
        return bytes;
    }

    ByteString bytes(String text, boolean base64, String description) throws IOException {
        try {
            return base64 ? Bytes.base64(text, description) : Bytes.utf8(text, description);
        } catch (IllegalArgumentException e) {
            throw error(e.getMessage());
        }
    }

    /** Consumes the value field and interprets it as the option specifies. */
    ByteString value(ReadOptions.Values values) throws IOException {
        Field member = take("value");
        if (member == null) {
            throw error("\"value\" is missing" + (remaining.isEmpty() ? "" : "; found only " + remaining.keySet()));
        }
        return switch (member.kind()) {
            case TEXT -> bytes(member.text(), values == ReadOptions.Values.BASE64, "the value");
            case NUMBER -> {
                if (values == ReadOptions.Values.BASE64) {
                    throw error("the value is the number " + abbreviate(member) + ", but must be base64");
                }
                yield bytes(member.text(), false, "the value");
            }
            case NULL, OTHER -> {
                if (values != ReadOptions.Values.JSON) {
                    throw error("the value is " + abbreviate(member)
                            + ", but must be a string. Use --values json to store it as JSON text");
                }
                yield bytes(member.text(), false, "the value");
            }
        };
    }

    /**
     * Fails if any field has not been consumed.
     *
     * @param ignorable whether the command has the {@code --ignore} option
     */
    void rejectUnknownFields(boolean ignorable) throws IOException {
        if (!remaining.isEmpty()) {
            String name = remaining.keySet().iterator().next();
            Field member = remaining.values().iterator().next();
            throw error("\"" + name + "\" (" + abbreviate(member) + ") is an unknown field and would be lost."
                    + (name.toLowerCase(Locale.ROOT).contains("expir")
                            ? " For an expiry, use \"ttl\": \"60s\" or \"expiresAt\": \"2030-01-31T12:00:00Z\"."
                            : "")
                    + (ignorable ? " To discard it: --ignore " + name : ""));
        }
    }

    IOException error(@Nullable String description) {
        String detail = String.valueOf(description).replace("\n", "\\n");
        return key.isEmpty()
                ? new LineException(line, detail)
                : new LineException(line, ", ", "key '" + Escapes.field(key) + "': " + detail);
    }

    static String abbreviate(Field member) {
        String text = member.text().length() > 40 ? member.text().substring(0, 40) + "…" : member.text();
        return member.kind() == Kind.TEXT ? "\"" + text + "\"" : text;
    }
}
