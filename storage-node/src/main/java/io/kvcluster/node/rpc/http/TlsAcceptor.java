package io.kvcluster.node.rpc.http;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.security.ServerTls;
import io.kvcluster.security.SecurityVolume;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Accepts TLS connections with the current certificates, and limits the CPU time and duration of handshakes. Thread-safe. */
final class TlsAcceptor {
    static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private record Certificates(SSLContext context, boolean requestClientCertificate) {}

    private final Semaphore cpuPermits;
    private final Duration timeout;
    private volatile @Nullable Certificates certificates;

    /** Handshakes use at most half of the CPUs, so that reconnecting clients cannot delay Raft heartbeats. */
    TlsAcceptor() {
        this(new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true), HANDSHAKE_TIMEOUT);
    }

    TlsAcceptor(Semaphore cpuPermits, Duration timeout) {
        this.cpuPermits = cpuPermits;
        this.timeout = timeout;
    }

    /** A new context also invalidates session tickets, so a resumed session never has a replaced server certificate. */
    void use(SecurityVolume volume) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {ServerTls.keyManager(volume)}, new TrustManager[] {ServerTls.trustManager()}, null);
        certificates = new Certificates(context, !volume.clientCas().isEmpty());
    }

    /** Returns the time that a new connection has to complete its handshake. */
    Duration timeout() {
        return timeout;
    }

    SslHandler newHandler(Channel channel) {
        Certificates current = Objects.requireNonNull(certificates, "an HTTPS port was opened without certificates");
        SSLEngine engine = current.context().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        parameters.setApplicationProtocols(new String[] {"http/1.1", "http/1.0"});
        parameters.setWantClientAuth(current.requestClientCertificate());
        engine.setSSLParameters(parameters);
        SslHandler handler = new SslHandler(engine, task -> runHandshakeStep(channel, task));
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    /** Runs the expensive part of a handshake off the event loop. A permit is never held while waiting for the client. */
    private void runHandshakeStep(Channel channel, Runnable task) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null || handler.handshakeFuture().isDone()) {
            // Renegotiation would bypass the handshake timeout, and could change the client certificate.
            ClientConnections.abort(channel);
            return;
        }
        Thread.startVirtualThread(() -> {
            cpuPermits.acquireUninterruptibly();
            try {
                if (channel.isActive()) {
                    task.run();
                }
            } finally {
                cpuPermits.release();
            }
        });
    }

    /** Returns the chain that the client presented in the handshake, which may be empty. */
    static List<X509Certificate> clientCertificates(SSLEngine engine) {
        try {
            return Stream.of(engine.getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }
}
