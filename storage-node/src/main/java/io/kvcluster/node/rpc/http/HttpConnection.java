package io.kvcluster.node.rpc.http;

import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.ProxyProtocolData;
import io.helidon.webserver.Router;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/**
 * Helidon's connection context with the reader, writer and router replaced.
 *
 * @param clientCertificates the chain that the client presented; may be empty
 */
record HttpConnection(
        ConnectionContext helidon,
        HttpReader dataReader,
        DataWriter dataWriter,
        Router router,
        Kind kind,
        List<X509Certificate> clientCertificates)
        implements ConnectionContext {
    enum Kind {
        HTTP,
        HTTPS,
        HTTP_ON_HTTPS_PORT
    }

    static HttpConnection plaintext(ConnectionContext socket, Router router, Kind kind) {
        DataReader input = socket.dataReader();
        HttpReader reader = new HttpReader(() -> {
            input.ensureAvailable();
            return input.readBytes(input.available());
        });
        return new HttpConnection(socket, reader, socket.dataWriter(), router, kind, List.of());
    }

    static HttpConnection encrypted(ConnectionContext socket, Router router, TlsConnection tls) {
        return new HttpConnection(socket, new HttpReader(tls::read), tls, router, Kind.HTTPS, tls.clientCertificates());
    }

    @Override
    public ListenerContext listenerContext() {
        return helidon.listenerContext();
    }

    @Override
    public ExecutorService executor() {
        return helidon.executor();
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
        return kind == Kind.HTTPS;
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
