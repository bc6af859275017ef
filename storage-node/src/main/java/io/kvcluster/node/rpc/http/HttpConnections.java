package io.kvcluster.node.rpc.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.http.BadRequestException;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Headers;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.Router;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionListener;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Configures Helidon's HTTP/1.1 for the connections of one port, and adapts it to HTTP/1.0 proxies. */
final class HttpConnections implements ServerConnectionSelector {
    private static final Pattern HOST =
            Pattern.compile("(\\[[0-9A-Fa-f:.%]+]|[A-Za-z0-9._~!$&'()*+,;=%-]+)(:[0-9]{0,5})?");

    private final ServerConnectionSelector http1;
    private final Router router;
    private final Optional<TlsAcceptor> tls;
    private final Clock clock;

    /** @param tls empty for a plaintext port */
    @SuppressWarnings("removal") // for validateRequestHostHeader; the listener below validates Host instead
    HttpConnections(DirectRouting routing, Optional<TlsAcceptor> tls, Clock clock) {
        this.tls = tls;
        this.clock = clock;
        router = routing.router();
        Http1Config config = Http1Config.builder()
                .maxPrologueLength(RpcLimits.REQUEST_LINE_BYTES)
                .maxHeadersSize(RpcLimits.HEADER_BYTES)
                // Paths contain arbitrary keys, so this package decodes and validates them itself.
                .validatePath(false)
                .validatePrologue(false)
                // Helidon would require Host for HTTP/1.0 too.
                .validateRequestHostHeader(false)
                // This also replaces the default listener, which can log headers and paths.
                .addReceiveListener(new HeaderNormalizer())
                .build();
        http1 = Http1ConnectionSelector.builder().config(config).build();
    }

    @Override
    public int bytesToIdentifyConnection() {
        return 0;
    }

    /** Accepts every connection, so that a client using another protocol receives an HTTP error. */
    @Override
    public Support supports(BufferData begin) {
        return Support.SUPPORTED;
    }

    @Override
    public Set<String> supportedApplicationProtocols() {
        return http1.supportedApplicationProtocols();
    }

    @Override
    public ServerConnection connection(ConnectionContext context) {
        return new AcceptedConnection(context, tls, http1, router, clock);
    }

    /**
     * Validates Host, and applies HTTP/1.0 rules: Host is optional, Expect is ignored, and the connection closes after
     * the response.
     */
    private static final class HeaderNormalizer implements Http1ConnectionListener {
        @Override
        public void headers(ConnectionContext context, Headers read) {
            WritableHeaders<?> headers = (WritableHeaders<?>) read;
            if (((HttpConnection) context).dataReader().isHttp10()) {
                headers.set(HeaderValues.CONNECTION_CLOSE);
                headers.remove(HeaderNames.EXPECT);
                headers.setIfAbsent(HeaderValues.create(HeaderNames.HOST, "localhost"));
            }
            List<String> hosts = headers.all(HeaderNames.HOST, List::of);
            if (hosts.size() != 1 || !HOST.matcher(hosts.getFirst()).matches()) {
                throw new BadRequestException("the request must have exactly one valid Host header");
            }
            if (headers.contains(HeaderNames.CONTENT_ENCODING)
                    && headers.get(HeaderNames.CONTENT_ENCODING).get().equalsIgnoreCase("identity")) {
                headers.remove(HeaderNames.CONTENT_ENCODING);
            }
        }
    }
}
