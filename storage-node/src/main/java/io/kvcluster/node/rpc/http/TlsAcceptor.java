package io.kvcluster.node.rpc.http;

import io.helidon.webserver.ConnectionContext;
import io.kvcluster.node.security.ServerTls;
import io.kvcluster.security.SecurityVolume;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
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

    /** Returns a connection whose handshake has not begun. */
    TlsConnection newConnection(ConnectionContext socket) {
        Certificates current = Objects.requireNonNull(certificates, "an HTTPS port was opened without certificates");
        SSLEngine engine = current.context().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        parameters.setApplicationProtocols(new String[] {"http/1.1", "http/1.0"});
        parameters.setWantClientAuth(current.requestClientCertificate());
        engine.setSSLParameters(parameters);
        return new TlsConnection(engine, socket.dataReader(), socket.dataWriter());
    }

    void handshake(TlsConnection connection) throws InterruptedException {
        connection.handshake(cpuPermits);
    }

    /**
     * Interrupts the calling thread, which closes its socket, unless the result is completed within the handshake timeout.
     * Helidon's sockets have no timeouts of their own.
     */
    CompletableFuture<Boolean> startTimeout() {
        Thread thread = Thread.currentThread();
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        var _ = inTime.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenAccept(completed -> {
                    if (!completed) {
                        thread.interrupt();
                    }
                });
        return inTime;
    }
}
