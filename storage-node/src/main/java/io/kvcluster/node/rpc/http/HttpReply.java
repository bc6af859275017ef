package io.kvcluster.node.rpc.http;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A fully buffered HTTP response. All responses are bounded in size.
 *
 * @param close whether to close the connection afterwards, because the request was not fully read or the server is
 *     shutting down
 */
record HttpReply(int status, String contentType, byte[] body, Map<String, String> headers, boolean close) {
    static HttpReply json(int status, byte[] body) {
        return new HttpReply(status, "application/json", body, Map.of(), false);
    }

    HttpReply withHeader(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new HttpReply(status, contentType, body, more, close);
    }

    HttpReply withConnectionClose() {
        return new HttpReply(status, contentType, body, headers, true);
    }
}
