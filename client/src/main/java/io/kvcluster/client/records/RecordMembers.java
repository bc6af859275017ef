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
 * The members of one JSON object, or the cells of one row of a table. A form takes the members that it understands. The rest is
 * refused, because it would be lost.
 */
final class RecordMembers {
    private final Map<String, Member> left = new LinkedHashMap<>();
    private final long line;
    private String key = "";

    enum Kind {
        TEXT,
        NUMBER,
        NULL,
        /** An object, an array, true or false; its text is JSON. */
        OTHER
    }

    /** @param text of a number as it is written */
    record Member(Kind kind, String text) {}

    /** @param line where the record begins, from 1 */
    RecordMembers(long line) {
        this.line = line;
    }

    long line() {
        return line;
    }

    void put(String name, Member member) throws IOException {
        if (left.putIfAbsent(name, member) != null) {
            throw problem("\"" + name + "\" is there twice: which one counts?");
        }
    }

    boolean has(String name) {
        return left.containsKey(name);
    }

    boolean hasOnly(Set<String> names) {
        return names.containsAll(left.keySet());
    }

    void drop(Set<String> names) {
        left.keySet().removeAll(names);
    }

    @Nullable Member take(String name) {
        return left.remove(name);
    }

    /** The text of a member that must be there. */
    String text(String name) throws IOException {
        Member member = take(name);
        if (member == null) {
            throw problem("there is no \"" + name + "\"" + (left.isEmpty() ? "" : ", only " + left.keySet()));
        }
        if (member.kind() != Kind.TEXT) {
            throw problem("\"" + name + "\" is " + shown(member) + ", but must be a text in double quotes");
        }
        return member.text();
    }

    /** The text of a member that may be missing. */
    Optional<String> optionalText(String name) throws IOException {
        Member member = left.get(name);
        if (member == null || member.kind() == Kind.NULL) {
            left.remove(name);
            return Optional.empty();
        }
        return Optional.of(text(name));
    }

    /** A whole number that may be missing; 0 then. */
    long number(String name) throws IOException {
        Member member = take(name);
        if (member == null) {
            return 0;
        }
        try {
            return Long.parseLong(member.text());
        } catch (NumberFormatException _) {
            throw problem("\"" + name + "\" is " + shown(member) + ", but must be a whole number");
        }
    }

    /** The same for a number of 64 bits without a sign. */
    long unsigned(String name) throws IOException {
        Member member = take(name);
        try {
            return member == null ? 0 : Long.parseUnsignedLong(member.text());
        } catch (NumberFormatException _) {
            throw problem("\"" + name + "\" is " + member.text() + ", but must be a whole number");
        }
    }

    /** The text of a member that stays; empty when it is missing. */
    String peek(String name) {
        Member member = left.get(name);
        return member == null ? "" : member.text();
    }

    /** The text as a key, which later messages name. */
    ByteString key(String text, boolean base64) throws IOException {
        ByteString bytes = bytes(text, base64, "the key");
        key = base64 && !bytes.isValidUtf8() ? text : bytes.toStringUtf8();
        return bytes;
    }

    ByteString bytes(String text, boolean base64, String what) throws IOException {
        try {
            return base64 ? Bytes.base64(text, what) : Bytes.utf8(text, what);
        } catch (IllegalArgumentException e) {
            throw problem(e.getMessage());
        }
    }

    /** The value, as the option says where its kind leaves that open. */
    ByteString value(ReadOptions.Values values) throws IOException {
        Member member = take("value");
        if (member == null) {
            throw problem("there is no \"value\"" + (left.isEmpty() ? "" : ", only " + left.keySet()));
        }
        return switch (member.kind()) {
            case TEXT -> bytes(member.text(), values == ReadOptions.Values.BASE64, "the value");
            case NUMBER -> {
                if (values == ReadOptions.Values.BASE64) {
                    throw problem("the value is the number " + shown(member) + ", but must be base64");
                }
                yield bytes(member.text(), false, "the value");
            }
            case NULL, OTHER -> {
                if (values != ReadOptions.Values.JSON) {
                    throw problem("the value is " + shown(member) + ", but must be a text. "
                            + "With --values json it is stored as this JSON text");
                }
                yield bytes(member.text(), false, "the value");
            }
        };
    }

    /** @param ignorable whether the command has an option to leave members out */
    void refuseRest(boolean ignorable) throws IOException {
        if (!left.isEmpty()) {
            String name = left.keySet().iterator().next();
            Member member = left.values().iterator().next();
            throw problem("\"" + name + "\" (" + shown(member) + ") has no meaning here and would be lost."
                    + (name.toLowerCase(Locale.ROOT).contains("expir")
                            ? " For an expiry, use \"ttl\": \"60s\" or \"expiresAt\": \"2030-01-31T12:00:00Z\"."
                            : "")
                    + (ignorable ? " To leave it out: --ignore " + name : ""));
        }
    }

    IOException problem(@Nullable String what) {
        return new IOException("line " + line + (key.isEmpty() ? "" : ", key '" + key + "'") + ": " + what);
    }

    static String shown(Member member) {
        String text = member.text().length() > 40 ? member.text().substring(0, 40) + "…" : member.text();
        return member.kind() == Kind.TEXT ? "\"" + text + "\"" : text;
    }
}
