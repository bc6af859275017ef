package io.kvcluster.node.peer;

import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.kvcluster.node.command.Reason;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.internal.tcnative.SSL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** The TLS contexts and access rules of the peer port for one security volume. Immutable. */
final class PeerTls {
    private final SecurityVolume volume;
    private final SslContext server;
    private final SslContext client;

    PeerTls(SecurityVolume volume) {
        this.volume = volume;
        // A caller without a certificate completes the handshake, so that its call is refused with a reason and
        // audited.
        this.server = context(SslContextBuilder.forServer(TlsManagers.keyManager(volume.node()))
                .clientAuth(ClientAuth.OPTIONAL));
        this.client = context(SslContextBuilder.forClient().keyManager(TlsManagers.keyManager(volume.node())));
    }

    /** BoringSSL chooses the TLS 1.3 cipher itself: AES-128-GCM if the CPU accelerates it. */
    private SslContext context(SslContextBuilder builder) {
        try {
            return withoutResumption(GrpcSslContexts.configure(builder, SslProvider.OPENSSL)
                    .protocols("TLSv1.3")
                    .trustManager(TlsManagers.trustManager(volume.trust()))
                    .build());
        } catch (SSLException failed) {
            throw new IllegalStateException("cannot set up TLS for the peer port with " + volume, failed);
        }
    }

    /** A resumed session skips certificate verification. Netty enables TLS 1.3 tickets on each new engine. */
    private static SslContext withoutResumption(SslContext context) {
        ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSL.setOptions(((ReferenceCountedOpenSslEngine) engine).sslPointer(), SSL.SSL_OP_NO_TICKET);
            }
        };
    }

    SslContext server() {
        return server;
    }

    SslContext client() {
        return client;
    }

    X509Certificate certificate() {
        return volume.node().certificate();
    }

    boolean dialsWithTls() {
        return volume.settings().getPeerTls() != PeerTlsStage.ACCEPT;
    }

    boolean usesPreviousCertificate(ConnectionIdentity connection) {
        return connection.isTls() && !connection.local().orElseThrow().equals(certificate());
    }

    /** Why a connection may not carry a stream. */
    record Denial(Reason reason, Status status) {
        private static Optional<Denial> of(Reason reason, Status code, String message) {
            return Optional.of(new Denial(reason, code.withDescription(reason + ": " + message)));
        }
    }

    /** @param requiredName the DNS name that the remote certificate must have */
    Optional<Denial> check(ConnectionIdentity connection, String requiredName, Instant now) {
        if (!connection.isTls()) {
            return volume.settings().getPeerTls() != PeerTlsStage.STRICT
                    ? Optional.empty()
                    : Denial.of(
                            Reason.TLS_REQUIRED,
                            Status.FAILED_PRECONDITION,
                            "the peer port accepts only TLS, because peer TLS is in the stage Strict; connect with a"
                                    + " certificate from the cluster's CA, or set spec.security.peerTls to Disabled");
        }
        if (!Certificates.isTrusted(connection.remote(), volume.trust(), now)) {
            return Denial.of(
                    Reason.UNAUTHENTICATED,
                    Status.UNAUTHENTICATED,
                    "the peer port requires an unexpired certificate from the cluster's CA; reconnect with a current"
                            + " certificate for " + requiredName);
        }
        if (!Certificates.dnsNames(connection.remote().getFirst()).contains(requiredName)) {
            return Denial.of(
                    Reason.FORBIDDEN,
                    Status.PERMISSION_DENIED,
                    connection.remoteName() + " may not call this method; use a certificate for " + requiredName);
        }
        return Optional.empty();
    }
}
