package io.kvcluster.node.rpc.http;

import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;

/** Encodes the status line and the headers of a response. */
final class ResponseHead {
    private record HttpDate(long second, String text) {}

    private static volatile HttpDate date = new HttpDate(0, "");

    private final StringBuilder text = new StringBuilder(512);

    /** Includes the reply's own headers. */
    ResponseHead(HttpReply reply, long wallMillis) {
        text.append("HTTP/1.1 ")
                .append(reply.status())
                .append(' ')
                .append(HttpResponseStatus.valueOf(reply.status()).reasonPhrase())
                .append("\r\nDate: ")
                .append(date(wallMillis / 1_000))
                .append(reply.close() ? "\r\nConnection: close\r\n" : "\r\n");
        add("Content-Type", reply.contentType());
        if (!reply.headers().containsKey("Cache-Control")) {
            // Caches must not serve an old value, or a 404 for a key that has been written since.
            text.append("Cache-Control: no-store\r\n");
        }
        reply.headers().forEach(this::add);
    }

    private static String date(long second) {
        HttpDate known = date;
        if (known.second != second) {
            known = new HttpDate(second, DateFormatter.format(Date.from(Instant.ofEpochSecond(second))));
            date = known;
        }
        return known.text;
    }

    /** A line break in the value becomes a space, so that it cannot start another header. */
    ResponseHead add(String name, String value) {
        text.append(name)
                .append(": ")
                .append(value.replace('\r', ' ').replace('\n', ' '))
                .append("\r\n");
        return this;
    }

    byte[] encode() {
        return text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
