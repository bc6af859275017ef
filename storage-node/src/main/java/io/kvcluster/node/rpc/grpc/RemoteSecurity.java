package io.kvcluster.node.rpc.grpc;

import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** How this node may connect to the linked cluster. */
sealed interface RemoteSecurity {
    Usable PLAINTEXT = new Plaintext();

    /** The link must not connect. */
    record Unusable(String cause) implements RemoteSecurity {}

    sealed interface Usable extends RemoteSecurity {
        /** Empty for plaintext. Channels with equal credentials are interchangeable. */
        Optional<Credentials> credentials();

        NettyChannelBuilder configure(NettyChannelBuilder channel);

        Metadata newHeaders();
    }

    /** May block while it loads the JVM's default CAs. */
    static RemoteSecurity of(SecurityVolume volume) {
        if (volume.link().isPresent()) {
            try {
                return new Tls(volume.link().get());
            } catch (SSLException | IllegalArgumentException | IllegalStateException failed) {
                return new Unusable("the files in spec.link.credentialsSecret cannot be used for TLS ("
                        + failed.getMessage() + "); replace them");
            }
        }
        return volume.settings().getClientAuth() == ClientAuthMode.REQUIRED
                ? new Unusable("this cluster has spec.security.clientAuth Required, so it does not send data in"
                        + " plaintext; set spec.link.credentialsSecret, or check the Secured condition if it is set")
                : PLAINTEXT;
    }

    final class Plaintext implements Usable {
        private Plaintext() {}

        @Override
        public Optional<Credentials> credentials() {
            return Optional.empty();
        }

        @Override
        public NettyChannelBuilder configure(NettyChannelBuilder channel) {
            return channel.usePlaintext();
        }

        @Override
        public Metadata newHeaders() {
            return new Metadata();
        }
    }

    final class Tls implements Usable {
        private static final Metadata.Key<String> AUTHORIZATION =
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

        private final Credentials credentials;
        private final SslContext context;

        private Tls(Credentials credentials) throws SSLException {
            this.credentials = credentials;
            SslContextBuilder builder =
                    GrpcSslContexts.forClient().trustManager(TlsManagers.trustManager(credentials.trust()));
            credentials.certificate().map(TlsManagers::keyManager).ifPresent(builder::keyManager);
            this.context = builder.build();
        }

        @Override
        public Optional<Credentials> credentials() {
            return Optional.of(credentials);
        }

        @Override
        public NettyChannelBuilder configure(NettyChannelBuilder channel) {
            return channel.useTransportSecurity().sslContext(context).overrideAuthority(credentials.serverName());
        }

        @Override
        public Metadata newHeaders() {
            Metadata headers = new Metadata();
            credentials.token().ifPresent(token -> headers.put(AUTHORIZATION, "Bearer " + token.reveal()));
            return headers;
        }
    }
}
