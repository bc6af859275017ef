package io.kvcluster.client.records;

import com.google.protobuf.ByteString;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Text as the bytes of a key or a value, or a sentence why it has none. */
public final class Bytes {
    private Bytes() {}

    /**
     * @param what it is, for the message
     * @throws IllegalArgumentException for half a character (one surrogate): in its place would be a question mark, and two
     *     keys could become one
     */
    public static ByteString utf8(String text, String what) {
        try {
            return ByteString.copyFrom(StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text)));
        } catch (CharacterCodingException e) {
            int at = 0;
            while (Character.isSurrogatePair(at(text, at), at(text, at + 1)) || !Character.isSurrogate(at(text, at))) {
                at += Character.charCount(text.codePointAt(at));
            }
            throw new IllegalArgumentException(
                    String.format(
                            "%s has half a character, \\u%04x without its other half: no text can hold it. Was it cut there?",
                            what, (int) text.charAt(at)),
                    e);
        }
    }

    /**
     * Decodes either alphabet of RFC 4648.
     *
     * @throws IllegalArgumentException if the text is not base64
     */
    public static ByteString base64(String text, String what) {
        try {
            boolean url = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
            return ByteString.copyFrom((url ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
        } catch (IllegalArgumentException e) {
            String some = text.length() > 40 ? text.substring(0, 40) + "…" : text;
            throw new IllegalArgumentException(what + " is not base64: \"" + some + "\"", e);
        }
    }

    private static char at(String text, int index) {
        return index < text.length() ? text.charAt(index) : '\0';
    }
}
