package io.kvcluster.node.rpc.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.helidon.common.concurrency.limits.Limit;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.Router;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import io.kvcluster.node.seams.Clock;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Detects TLS by the first byte of a connection, completes the handshake, and then passes the connection to HTTP/1. */
final class AcceptedConnection implements ServerConnection {
    private static final byte TLS_HANDSHAKE_RECORD = 0x16;

    /** TLS clients recognize an HTTP response, and most report that the port does not use TLS. */
    private static final String NOT_A_TLS_PORT =
            "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";

    private final ConnectionContext socket;
    private final Optional<TlsAcceptor> acceptor;
    private final ServerConnectionSelector http1;
    private final Router router;
    private final Clock clock;
    private final long acceptedNanos;
    private final Thread thread = Thread.currentThread();
    private volatile @Nullable ServerConnection http;

    /**
     * Call on the connection's thread.
     *
     * @param acceptor empty on a plaintext port
     */
    AcceptedConnection(
            ConnectionContext socket,
            Optional<TlsAcceptor> acceptor,
            ServerConnectionSelector http1,
            Router router,
            Clock clock) {
        this.socket = socket;
        this.acceptor = acceptor;
        this.http1 = http1;
        this.router = router;
        this.clock = clock;
        this.acceptedNanos = clock.nanos();
    }

    @Override
    public void handle(Limit limit) {
        try {
            if (acceptor.isPresent()) {
                serveHttpsPort(acceptor.get(), limit);
            } else if (startsWithTls()) {
                socket.dataWriter().writeNow(BufferData.create(NOT_A_TLS_PORT));
            } else {
                serve(HttpConnection.plaintext(socket, router, HttpConnection.Kind.HTTP), limit);
            }
        } catch (DataReader.InsufficientDataAvailableException | UncheckedIOException | InterruptedException closed) {
            // Helidon would log a warning for any other exception, including for each TCP health check.
            throw new CloseConnectionException("the connection was closed", closed);
        }
    }

    private void serveHttpsPort(TlsAcceptor tls, Limit limit) throws InterruptedException {
        CompletableFuture<Boolean> handshake = tls.startTimeout();
        try {
            if (startsWithTls()) {
                serveTls(tls, handshake, limit);
            } else {
                // The timeout keeps running, because the connection closes after one error response.
                serve(HttpConnection.plaintext(socket, router, HttpConnection.Kind.HTTP_ON_HTTPS_PORT), limit);
            }
        } finally {
            handshake.complete(true);
        }
    }

    private void serveTls(TlsAcceptor tls, CompletableFuture<Boolean> handshake, Limit limit)
            throws InterruptedException {
        TlsConnection connection = tls.newConnection(socket);
        try {
            tls.handshake(connection);
            if (handshake.complete(true)) {
                serve(HttpConnection.encrypted(socket, router, connection), limit);
            }
        } finally {
            CompletableFuture<Boolean> closing = tls.startTimeout();
            connection.sendClose();
            closing.complete(true);
        }
    }

    private boolean startsWithTls() {
        socket.dataReader().ensureAvailable();
        return socket.dataReader().lookup() == TLS_HANDSHAKE_RECORD;
    }

    private void serve(HttpConnection connection, Limit limit) throws InterruptedException {
        ServerConnection started = http1.connection(connection);
        http = started;
        started.handle(limit);
    }

    @Override
    public Duration idleTime() {
        ServerConnection started = http;
        return started == null ? Duration.ofNanos(clock.nanos() - acceptedNanos) : started.idleTime();
    }

    @Override
    public void close(boolean interrupt) {
        ServerConnection started = http;
        if (started == null) {
            thread.interrupt();
        } else {
            started.close(interrupt);
        }
    }
}
