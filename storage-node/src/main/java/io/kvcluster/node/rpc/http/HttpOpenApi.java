package io.kvcluster.node.rpc.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Serves the checked-in OpenAPI document at /openapi. OpenApiTest verifies it against the server. */
final class HttpOpenApi {
    private static final String FILE = "openapi.json";

    private final byte[] document = read();

    HttpReply document(HttpCall call) {
        call.query().read(List.of());
        call.body().requireAbsent("GET");
        return HttpReply.json(200, document);
    }

    private static byte[] read() {
        try (InputStream in = HttpOpenApi.class.getResourceAsStream(FILE)) {
            if (in == null) {
                throw new IllegalStateException("missing classpath resource " + FILE);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
