package io.kvcluster.node.warmup;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * Opens connections to scratch nodes as one caller. A caller with a token uses TLS. The connections use Netty and
 * BoringSSL like the servers, so that the JVM does not also compile the JDK's HTTP and TLS code.
 */
final class Connector {
    private final EventLoops loops;
    private final Optional<String> token;
    private final Optional<SslContext> tls;
    private final Optional<SslContext> grpcTls;

    Connector(EventLoops loops, Optional<String> token, List<X509Certificate> trust) throws SSLException {
        this.loops = loops;
        this.token = token;
        this.tls =
                token.isEmpty() ? Optional.empty() : Optional.of(client(trust).build());
        this.grpcTls = token.isEmpty()
                ? Optional.empty()
                : Optional.of(GrpcSslContexts.configure(client(trust), SslProvider.OPENSSL)
                        .build());
    }

    private static SslContextBuilder client(List<X509Certificate> trust) {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL)
                .trustManager(TlsManagers.trustManager(trust));
    }

    Optional<String> token() {
        return token;
    }

    ManagedChannel grpc(ScratchNode node) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(
                        address(node.ports().grpc()))
                .eventLoopGroup(loops.group())
                .channelType(loops.clientChannel(), InetSocketAddress.class)
                .directExecutor()
                .disableRetry();
        grpcTls.ifPresentOrElse(
                context -> builder.sslContext(context).overrideAuthority(TlsNames.NODE), builder::usePlaintext);
        Metadata headers = new Metadata();
        token.ifPresent(value ->
                headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + value));
        return builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    TextConnection http(ScratchNode node) throws IOException, InterruptedException {
        return new TextConnection(
                loops,
                address(tls.isPresent() ? node.ports().https() : node.ports().http()),
                tls);
    }

    TextConnection redis(ScratchNode node) throws IOException, InterruptedException {
        return new TextConnection(loops, address(node.ports().redis()), tls);
    }

    private static InetSocketAddress address(int port) {
        return new InetSocketAddress(ScratchNode.HOST, port);
    }
}
