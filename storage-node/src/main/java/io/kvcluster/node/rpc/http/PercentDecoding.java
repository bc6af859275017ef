package io.kvcluster.node.rpc.http;

import com.google.common.base.Utf8;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Strict percent-decoding (RFC 3986) and UTF-8 decoding. Malformed input is never replaced, because that could map two
 * keys to one.
 */
final class PercentDecoding {
    private static final Pattern MALFORMED = Pattern.compile("[^!-~]|%(?!\\p{XDigit}{2})");

    private PercentDecoding() {}

    /** Returns empty if the text has a '%' without two hex digits, or a character that must be encoded. */
    static Optional<byte[]> bytes(String raw, boolean plusIsSpace) {
        if (MALFORMED.matcher(raw).find()) {
            return Optional.empty();
        }
        String bytes = URLDecoder.decode(plusIsSpace ? raw : raw.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        return Optional.of(bytes.getBytes(StandardCharsets.ISO_8859_1));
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

    /** Returns empty if the bytes are not valid UTF-8. */
    static Optional<String> utf8(byte[] bytes) {
        return Utf8.isWellFormed(bytes) ? Optional.of(new String(bytes, StandardCharsets.UTF_8)) : Optional.empty();
    }
}
