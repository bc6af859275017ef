package io.kvcluster.node.rpc.http;

import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.Router;
import io.helidon.webserver.http.ErrorHandlers;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.HttpSecurity;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import java.util.Map;

/**
 * Passes every request to the {@link HttpRequestHandler}. It replaces {@code HttpRouting.builder()}, to which the OpenTelemetry agent adds a
 * filter that exports each request's path and query, and with them the key.
 */
final class DirectRouting implements HttpRouting {
    private final HttpRequestHandler gate;
    private final ErrorHandlers errors = ErrorHandlers.create(Map.of());
    private final HttpSecurity security = HttpSecurity.create();

    DirectRouting(HttpRequestHandler gate) {
        this.gate = gate;
    }

    /** A router that has only this routing. */
    Router router() {
        return Router.builder().addRouting(new Built(this)).build();
    }

    @Override
    public void route(ConnectionContext connection, RoutingRequest request, RoutingResponse response) {
        errors.runWithErrorHandling(connection, request, response, () -> {
            gate.handle((HttpConnection) connection, request, response);
            return null;
        });
    }

    @Override
    public HttpSecurity security() {
        return security;
    }

    private record Built(HttpRouting build) implements io.helidon.common.Builder<Built, HttpRouting> {}
}
