package io.kvcluster.node.rpc.http;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response. Except for a watch, it is fully buffered and bounded in size.
 *
 * @param close whether to close the connection afterwards, because the request was not fully read or the server is
 *     shutting down
 * @param stream the events to send instead of the body; the receiver must close it
 */
record HttpReply(
        int status,
        String contentType,
        byte[] body,
        Map<String, String> headers,
        boolean close,
        @Nullable WatchStream stream) {
    HttpReply(int status, String contentType, byte[] body, Map<String, String> headers, boolean close) {
        this(status, contentType, body, headers, close, null);
    }

    static HttpReply json(int status, byte[] body) {
        return new HttpReply(status, "application/json", body, Map.of(), false);
    }

    HttpReply withHeader(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new HttpReply(status, contentType, body, more, close, stream);
    }

    HttpReply withConnectionClose() {
        return new HttpReply(status, contentType, body, headers, true, stream);
    }
}
