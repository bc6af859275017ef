package io.kvcluster.client.records;

import java.io.FilterWriter;
import java.io.IOException;
import java.io.Writer;
import java.util.HexFormat;

/** Escapes the characters with which user text could control a terminal, or hide or reorder other text. */
public final class Escapes {
    private static final char ZERO_WIDTH_NON_JOINER = 0x200c;
    private static final char ZERO_WIDTH_JOINER = 0x200d;

    private Escapes() {}

    /** Escapes a key or a value. The result is unambiguous, and has no line break or tab. */
    public static String field(String text) {
        return document(text.replace("\\", "\\\\")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t"));
    }

    /** Keeps line feeds, tabs and backslashes. JSON, and YAML with quoted strings, therefore keep their meaning. */
    public static String document(String text) {
        StringBuilder escaped = new StringBuilder();
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            if (isUnsafe(text.charAt(i))) {
                escaped.append(text, copied, i)
                        .append("\\u")
                        .append(HexFormat.of().toHexDigits(text.charAt(i)));
                copied = i + 1;
            }
        }
        return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
    }

    /** Returns a writer that applies {@link #document}. */
    public static Writer writer(Writer target) {
        return new FilterWriter(target) {
            @Override
            public void write(int character) throws IOException {
                write(Character.toString((char) character));
            }

            @Override
            public void write(char[] text, int offset, int length) throws IOException {
                write(new String(text, offset, length));
            }

            @Override
            public void write(String text, int offset, int length) throws IOException {
                out.write(document(text.substring(offset, offset + length)));
            }
        };
    }

    /** The format characters include the bidirectional overrides. Emoji and several scripts need the two joiners. */
    private static boolean isUnsafe(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL -> c != '\n' && c != '\t';
            case Character.FORMAT -> c != ZERO_WIDTH_NON_JOINER && c != ZERO_WIDTH_JOINER;
            case Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }
}
