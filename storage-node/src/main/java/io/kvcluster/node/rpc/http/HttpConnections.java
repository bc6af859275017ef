package io.kvcluster.node.rpc.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import io.helidon.http.BadRequestException;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Headers;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.ProxyProtocolData;
import io.helidon.webserver.Router;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionListener;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import io.kvcluster.node.rpc.RpcLimits;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.regex.Pattern;

/** Wraps Helidon's HTTP/1.1 connections in an {@link HttpReader}, so that HTTP/1.0 proxies are supported. */
final class HttpConnections implements ServerConnectionSelector {
    private static final Pattern HOST =
            Pattern.compile("(\\[[0-9A-Fa-f:.%]+]|[A-Za-z0-9._~!$&'()*+,;=%-]+)(:[0-9]{0,5})?");

    private final ServerConnectionSelector http1;
    private final Router router;

    @SuppressWarnings("removal") // for validateRequestHostHeader; the listener below validates Host instead
    HttpConnections(DirectRouting routing) {
        router = routing.router();
        Http1Config config = Http1Config.builder()
                .maxPrologueLength(RpcLimits.REQUEST_LINE_BYTES)
                .maxHeadersSize(RpcLimits.HEADER_BYTES)
                // Paths contain arbitrary keys, so this package decodes and validates them itself.
                .validatePath(false)
                .validatePrologue(false)
                // Helidon would require Host for HTTP/1.0 too.
                .validateRequestHostHeader(false)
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
        return http1.connection(new Connection(context, new HttpReader(context.dataReader()), router));
    }

    /**
     * Validates Host, and applies HTTP/1.0 rules: Host is optional, Expect is ignored, and the connection closes after
     * the response.
     */
    private static final class HeaderNormalizer implements Http1ConnectionListener {
        @Override
        public void headers(ConnectionContext context, Headers read) {
            WritableHeaders<?> headers = (WritableHeaders<?>) read;
            if (((Connection) context).dataReader().isHttp10()) {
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

    /** Helidon's connection context with the reader and router replaced. */
    private record Connection(ConnectionContext helidon, HttpReader dataReader, Router router)
            implements ConnectionContext {
        @Override
        public ListenerContext listenerContext() {
            return helidon.listenerContext();
        }

        @Override
        public ExecutorService executor() {
            return helidon.executor();
        }

        @Override
        public DataWriter dataWriter() {
            return helidon.dataWriter();
        }

        @Override
        public Optional<ProxyProtocolData> proxyProtocolData() {
            return helidon.proxyProtocolData();
        }

        @Override
        public HelidonSocket serverSocket() {
            return helidon.serverSocket();
        }

        @Override
        public PeerInfo remotePeer() {
            return helidon.remotePeer();
        }

        @Override
        public PeerInfo localPeer() {
            return helidon.localPeer();
        }

        @Override
        public boolean isSecure() {
            return helidon.isSecure();
        }

        @Override
        public String socketId() {
            return helidon.socketId();
        }

        @Override
        public String childSocketId() {
            return helidon.childSocketId();
        }
    }
}
