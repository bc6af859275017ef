package io.kvcluster.node.rpc.http;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Strict percent-decoding (RFC 3986) and UTF-8 decoding. Malformed input is never replaced, because that could map two
 * keys to one.
 */
final class PercentDecoding {
    private PercentDecoding() {}

    /** Returns empty if the text has a '%' without two hex digits, or a character that must be encoded. */
    static Optional<byte[]> bytes(String raw, boolean plusIsSpace) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(raw.length());
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            if (c == '%') {
                boolean complete = i + 2 < raw.length();
                int high = complete ? hex(raw.charAt(i + 1)) : -1;
                int low = complete ? hex(raw.charAt(i + 2)) : -1;
                if (high < 0 || low < 0) {
                    return Optional.empty();
                }
                out.write(high << 4 | low);
                i += 2;
            } else if (c <= 0x20 || c >= 0x7f) {
                return Optional.empty();
            } else {
                out.write(c == '+' && plusIsSpace ? ' ' : c);
            }
        }
        return Optional.of(out.toByteArray());
    }

    /** Shows bytes as a client probably wrote them in the URL. */
    static String asInUrl(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (byte each : bytes) {
            if (each > ' ' && each < 0x7f && each != '%') {
                text.append((char) each);
            } else {
                HexFormat.of().withUpperCase().toHexDigits(text.append('%'), each);
            }
        }
        return text.toString();
    }

    /** Unlike Character.digit, accepts only ASCII. */
    private static int hex(char c) {
        return c < 0x80 ? Character.digit(c, 16) : -1;
    }

    /** Returns empty if the bytes are not valid UTF-8. */
    static Optional<String> utf8(byte[] bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT)
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (CharacterCodingException malformed) {
            return Optional.empty();
        }
    }
}
