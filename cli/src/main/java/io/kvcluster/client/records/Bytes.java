package io.kvcluster.client.records;

import com.google.protobuf.ByteString;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Strictly converts the text of a key or a value to bytes. */
public final class Bytes {
    private Bytes() {}

    /**
     * Encodes text as UTF-8.
     *
     * @param description describes the text in error messages
     * @throws IllegalArgumentException if the text has an unpaired surrogate; replacing it could merge two different
     *     keys
     */
    public static ByteString utf8(String text, String description) {
        try {
            return ByteString.copyFrom(StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text)));
        } catch (CharacterCodingException e) {
            int at = 0;
            while (Character.isSurrogatePair(at(text, at), at(text, at + 1)) || !Character.isSurrogate(at(text, at))) {
                at += Character.charCount(text.codePointAt(at));
            }
            throw new IllegalArgumentException(
                    String.format(
                            "%s has the unpaired surrogate \\u%04x, which cannot be encoded as UTF-8. The text may have been truncated",
                            description, (int) text.charAt(at)),
                    e);
        }
    }

    /**
     * Decodes either alphabet of RFC 4648.
     *
     * @throws IllegalArgumentException if the text is not base64
     */
    public static ByteString base64(String text, String description) {
        try {
            boolean url = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
            return ByteString.copyFrom((url ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
        } catch (IllegalArgumentException e) {
            String some = text.length() > 40 ? text.substring(0, 40) + "…" : text;
            throw new IllegalArgumentException(description + " is not base64: \"" + some + "\"", e);
        }
    }

    private static char at(String text, int index) {
        return index < text.length() ? text.charAt(index) : '\0';
    }
}
