package io.kvcluster.operator.console;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An HTTP response.
 *
 * @param headers headers in addition to the common ones
 */
record ConsoleResponse(int code, String contentType, byte[] body, Map<String, String> headers) {
    static ConsoleResponse json(Object body) {
        return new ConsoleResponse(200, "application/json", Json.bytes(body), Map.of());
    }

    static ConsoleResponse text(String contentType, byte[] body) {
        return new ConsoleResponse(200, contentType, body, Map.of());
    }

    static ConsoleResponse redirect(String where) {
        return new ConsoleResponse(302, "text/plain", new byte[0], Map.of("Location", where));
    }

    ConsoleResponse with(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new ConsoleResponse(code, contentType, body, more);
    }
}
