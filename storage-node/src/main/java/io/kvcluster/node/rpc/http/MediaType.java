package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.wire.InvalidRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The media type of a body, with charset detection by header and byte order mark.
 *
 * @param name the type in lower case; empty if absent
 * @param declaredCharset the charset parameter; empty if absent
 */
record MediaType(String name, String declaredCharset) {
    private static final List<Charset> MARKED_CHARSETS =
            List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16BE, StandardCharsets.UTF_16LE);

    /** Type, parameter and charset names are case-insensitive (RFC 9110, 8.3). */
    static MediaType of(Optional<String> header) {
        String[] parts = header.orElse("").split(";", 16);
        String charset = "";
        for (int i = 1; i < parts.length; i++) {
            String[] parameter = parts[i].split("=", 2);
            if (parameter.length == 2 && parameter[0].strip().equalsIgnoreCase("charset")) {
                charset = parameter[1].strip().replace("\"", "");
            }
        }
        return new MediaType(parts[0].strip().toLowerCase(Locale.ROOT), charset);
    }

    /** Returns true if the body is the value itself. Clients send a form type or none unless told otherwise. */
    boolean isRaw() {
        return !name.isEmpty() && !isJson() && !isForm();
    }

    boolean isJson() {
        return name.equals("application/json") || name.endsWith("+json") || name.equals("text/json");
    }

    /** Returns true for form types, including the default type of {@code curl -d}. */
    private boolean isForm() {
        return name.equals("application/x-www-form-urlencoded") || name.equals("multipart/form-data");
    }

    /**
     * Decodes the body and strips its byte order mark. The charset comes from the mark, then the header, and defaults
     * to UTF-8.
     *
     * @throws io.kvcluster.node.wire.InvalidRequestException if the charset is unsupported; the reader
     *     throws it if the body is not valid in the charset
     */
    Reader text(byte[] body) {
        for (Charset marked : MARKED_CHARSETS) {
            byte[] mark = "\uFEFF".getBytes(marked);
            if (Arrays.equals(body, 0, Math.min(mark.length, body.length), mark, 0, mark.length)) {
                return decode(body, mark.length, marked);
            }
        }
        return decode(body, 0, charset());
    }

    private static Reader decode(byte[] body, int from, Charset charset) {
        return new InputStreamReader(new ByteArrayInputStream(body, from, body.length - from), charset.newDecoder()) {
            @Override
            public int read(char[] into, int offset, int length) throws IOException {
                try {
                    return super.read(into, offset, length);
                } catch (CharacterCodingException _) {
                    throw HttpJson.invalid(
                            "body",
                            "",
                            charset.name(),
                            "the body is not valid " + charset.name()
                                    + "; send binary data with Content-Type application/octet-stream, or as base64");
                }
            }
        };
    }

    private Charset charset() {
        if (declaredCharset.isEmpty()) {
            return StandardCharsets.UTF_8;
        }
        try {
            return Charset.forName(declaredCharset);
        } catch (IllegalArgumentException unknown) {
            throw new InvalidRequest(
                            Reason.UNSUPPORTED_MEDIA_TYPE,
                            "Content-Type",
                            declaredCharset,
                            "utf-8, utf-16, iso-8859-1 or another registered charset",
                            "charset '" + InvalidRequest.shorten(declaredCharset)
                                    + "' in Content-Type is not supported; use utf-8")
                    .toException();
        }
    }
}
