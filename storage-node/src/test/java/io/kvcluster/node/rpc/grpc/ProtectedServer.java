package io.kvcluster.node.rpc.grpc;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.access.AuditLog;
import io.kvcluster.node.access.TestIssuer;
import io.kvcluster.node.rpc.ClientSecurity;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import io.netty.handler.ssl.SslContextBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import javax.net.ssl.SSLException;

/** The servers of {@link RpcFixture} with a security volume, and channels to them. */
final class ProtectedServer implements AutoCloseable {
    static final CertificateAuthority CA = TestVolumes.newCa();
    static final CertificateAuthority CLIENT_CA = TestVolumes.newCa();
    static final TestIssuer ISSUER = new TestIssuer();

    final NodeSecurity security = NodeSecurity.of(volume(ClientAuthMode.REQUIRED));
    final Queue<String> counted = new java.util.concurrent.ConcurrentLinkedQueue<>();
    final RpcFixture node;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final SystemEnvironment environment;
    private volatile long skippedMillis;

    ProtectedServer() throws Exception {
        environment = new SystemEnvironment(null, new Clock() {
            @Override
            public long wallMillis() {
                return RpcFixture.CLOCK.wallMillis() + skippedMillis;
            }

            @Override
            public long nanos() {
                return RpcFixture.CLOCK.nanos();
            }
        });
        Loop loop = environment.newLoop("security", 16);
        AuditLog audit = AuditLog.start(loop, (reason, enforced) -> counted.add(reason + " " + enforced));
        node = new RpcFixture(
                RpcFixture.LONG_TIMEOUT_LIMITS,
                new ClientSecurity(security, AccessControl.start(security, environment, loop, audit)));
    }

    static SecurityVolume volume(ClientAuthMode mode, AccessRule... rules) {
        SecurityVolume base = TestVolumes.volume(CA, PeerTlsStage.STRICT, mode, rules);
        return new SecurityVolume(
                base.settings().toBuilder()
                        .setServiceAccounts(ISSUER.settings())
                        .build(),
                base.node(),
                base.trust(),
                Optional.empty(),
                List.of(CLIENT_CA.certificate()),
                Optional.empty());
    }

    /** Advances the clock that decides whether a credential has expired. */
    void skip(Duration time) {
        skippedMillis = skippedMillis + time.toMillis();
    }

    Channel plaintext() {
        return open(address().usePlaintext());
    }

    Channel tls() throws SSLException {
        return tls(CA, TlsNames.NODE, Optional.empty());
    }

    Channel tls(KeyedCertificate certificate) throws SSLException {
        return tls(CA, TlsNames.NODE, Optional.of(certificate));
    }

    Channel tls(CertificateAuthority trusted, String serverName, Optional<KeyedCertificate> certificate)
            throws SSLException {
        SslContextBuilder context = GrpcSslContexts.forClient().trustManager(trusted.certificate());
        certificate.ifPresent(present -> context.keyManager(TlsManagers.keyManager(present)));
        return open(address().sslContext(context.build()).overrideAuthority(serverName));
    }

    static Channel withToken(Channel channel, String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private NettyChannelBuilder address() {
        return NettyChannelBuilder.forAddress("127.0.0.1", node.grpc.port());
    }

    private Channel open(NettyChannelBuilder builder) {
        channels.add(builder.build());
        return channels.getLast();
    }

    @Override
    public void close() throws Exception {
        channels.forEach(ManagedChannel::shutdownNow);
        node.close();
        environment.close();
    }
}
