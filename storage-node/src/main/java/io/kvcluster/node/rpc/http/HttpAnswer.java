package io.kvcluster.node.rpc.http;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A fully buffered HTTP response. All responses are bounded in size.
 *
 * @param close whether to close the connection afterwards, because the request was not fully read or the server is
 *     shutting down
 */
record HttpAnswer(int status, String contentType, byte[] body, Map<String, String> headers, boolean close) {
    static HttpAnswer json(int status, byte[] body) {
        return new HttpAnswer(status, "application/json", body, Map.of(), false);
    }

    HttpAnswer with(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new HttpAnswer(status, contentType, body, more, close);
    }

    HttpAnswer closing() {
        return new HttpAnswer(status, contentType, body, headers, true);
    }
}
