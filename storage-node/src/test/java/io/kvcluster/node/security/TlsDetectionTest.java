package io.kvcluster.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TlsDetectionTest {
    private final CertificateAuthority ca = TestVolumes.newCa();
    private volatile Optional<SslContext> tls = Optional.empty();
    private volatile Attributes lastCall = Attributes.EMPTY;
    private volatile TlsDetection.Handshakes handshakes = TlsDetection.Handshakes.IMMEDIATE;
    private Server server;

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    @Test
    void servesTlsAndPlaintextOnOnePort() throws IOException {
        start(Duration.ofMinutes(1));
        tls = Optional.of(context(ca));

        call(trusting(ca));
        assertThat(lastCall.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)).isNotNull();
        assertThat(lastCall.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)).asString().contains("127.0.0.1");

        call(InsecureChannelCredentials.create());
        assertThat(lastCall.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)).isNull();
        assertThat(lastCall.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)).asString().contains("127.0.0.1");
    }

    @Test
    void eachConnectionUsesTheCurrentContext() throws IOException {
        start(Duration.ofMinutes(1));
        assertThatThrownBy(() -> call(trusting(ca))).hasCauseInstanceOf(NotSslRecordException.class);
        tls = Optional.of(context(ca));
        call(trusting(ca));

        CertificateAuthority next = TestVolumes.newCa();
        tls = Optional.of(context(next));
        call(trusting(next));
        assertThatThrownBy(() -> call(trusting(ca))).hasMessageStartingWith("UNAVAILABLE");
    }

    @Test
    void aHandshakeCanBeDeferredOrRefused() throws IOException {
        start(Duration.ofMinutes(1));
        tls = Optional.of(context(ca));
        handshakes = start -> {
            var _ = ThreadExecutorMap.currentExecutor().schedule(start, 1, TimeUnit.MILLISECONDS);
            return true;
        };
        call(trusting(ca));
        assertThat(lastCall.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)).isNotNull();

        handshakes = _ -> false;
        assertThatThrownBy(() -> call(trusting(ca))).hasMessageStartingWith("UNAVAILABLE");
        call(InsecureChannelCredentials.create());
    }

    @Test
    void closesASilentConnection() throws IOException {
        start(Duration.ofMillis(1));
        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
            silent.setSoTimeout(60_000);
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    private void start(Duration firstByteTimeout) throws IOException {
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        TlsDetection.credentials(() -> tls, start -> handshakes.schedule(start), firstByteTimeout))
                .addService(new HealthStatusManager().getHealthService())
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                        lastCall = call.getAttributes();
                        return next.startCall(call, headers);
                    }
                })
                .build()
                .start();
    }

    private static SslContext context(CertificateAuthority issuer) throws IOException {
        return GrpcSslContexts.configure(SslContextBuilder.forServer(
                        TlsManagers.keyManager(TestVolumes.issue(issuer, "node", TlsNames.NODE))))
                .build();
    }

    private static ChannelCredentials trusting(CertificateAuthority issuer) {
        return TlsChannelCredentials.newBuilder()
                .trustManager(TlsManagers.trustManager(List.of(issuer.certificate())))
                .build();
    }

    private void call(ChannelCredentials credentials) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress("127.0.0.1", server.getPort(), credentials)
                .overrideAuthority(TlsNames.NODE)
                .build();
        try {
            assertThat(HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()))
                    .asString()
                    .contains("SERVING");
        } finally {
            channel.shutdownNow();
        }
    }
}
