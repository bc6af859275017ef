package io.kvcluster.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.stub.MetadataUtils;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.Token;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each new connection the current TLS settings, and each new call a token. Thread-safe.
 *
 * <p><b>Must</b>: only {@link #secure} attaches the token of {@link Credentials}, so that it is never sent without TLS.
 */
final class ChannelSecurity {
    private static final Logger LOG = LoggerFactory.getLogger(ChannelSecurity.class);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final String UNUSABLE = "a certificate or key has an unsupported type; use P-256, P-384 or RSA";

    private record Settings(SslContext tls, String serverName, List<X509Certificate> trust) {
        static Settings of(Credentials credentials) throws SSLException {
            SslContextBuilder tls = GrpcSslContexts.forClient().trustManager(new ServerVerifier(credentials));
            credentials.certificate().map(TlsManagers::keyManager).ifPresent(tls::keyManager);
            return new Settings(tls.build(), credentials.serverName(), credentials.trust());
        }

        /** A cluster that replaces its CA publishes both for a while. */
        boolean trustsSameCluster(Settings other) {
            return serverName.equals(other.serverName)
                    && (trust.equals(other.trust) || !Collections.disjoint(trust, other.trust));
        }
    }

    private final TokenRotation tokens;
    private volatile Settings current;

    /** @throws IllegalArgumentException if the TLS library rejects the credentials */
    ChannelSecurity(Credentials credentials) {
        this.tokens = new TokenRotation(credentials.token(), System::nanoTime);
        try {
            this.current = Settings.of(credentials);
        } catch (SSLException e) {
            throw new IllegalArgumentException("cannot use the credentials for TLS: " + UNUSABLE, e);
        }
    }

    /** For a token that the caller has chosen to send without TLS. */
    static UnaryOperator<NettyChannelBuilder> plaintext(Token token) {
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + token.reveal());
        return channel -> channel.usePlaintext().intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Returns false, and keeps the previous settings, if the TLS library rejects the credentials. */
    boolean update(Credentials credentials) {
        try {
            Settings next = Settings.of(credentials);
            tokens.replace(credentials.token(), next.trustsSameCluster(current));
            current = next;
            return true;
        } catch (SSLException | IllegalStateException e) {
            LOG.warn("cannot use the new credentials for TLS; the previous ones remain in use: {}", UNUSABLE);
            LOG.debug("the TLS library rejected the credentials", e);
            return false;
        }
    }

    TokenRotation tokens() {
        return tokens;
    }

    NettyChannelBuilder secure(NettyChannelBuilder channel) {
        return channel.useTransportSecurity()
                .sslContext(new CurrentContext())
                .overrideAuthority(current.serverName())
                .intercept(new TokenHeader());
    }

    private final class TokenHeader implements ClientInterceptor {
        private final TokenRotation.Selector selector = tokens.new Selector();

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(ClientCall.Listener<R> listener, Metadata headers) {
                    String token = selector.next();
                    if (token != null) {
                        headers.put(AUTHORIZATION, "Bearer " + token);
                    }
                    super.start(token == null ? listener : reportingRefusal(listener, token), headers);
                }
            };
        }

        private <R> ClientCall.Listener<R> reportingRefusal(ClientCall.Listener<R> listener, String token) {
            return new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                        selector.onRefused(token);
                    }
                    super.onClose(status, trailers);
                }
            };
        }
    }

    /** A channel keeps its context for life, so this one delegates. It always verifies the configured server name. */
    private final class CurrentContext extends SslContext {
        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator, String authority, int port) {
            Settings settings = current;
            return settings.tls().newEngine(allocator, settings.serverName(), port);
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator) {
            return newEngine(allocator, "", -1);
        }

        @Override
        public boolean isClient() {
            return true;
        }

        @Override
        public List<String> cipherSuites() {
            return current.tls().cipherSuites();
        }

        @Override
        @SuppressWarnings("deprecation") // SslContext requires this method
        public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return current.tls().applicationProtocolNegotiator();
        }

        @Override
        public SSLSessionContext sessionContext() {
            return current.tls().sessionContext();
        }
    }
}
