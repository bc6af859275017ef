package io.kvcluster.node.rpc.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.access.AuditLog;
import io.kvcluster.node.access.TestIssuer;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.rpc.ClientSecurity;
import io.kvcluster.node.rpc.ClusterView;
import io.kvcluster.node.rpc.HealthView;
import io.kvcluster.node.rpc.ListenAddresses;
import io.kvcluster.node.rpc.MapHandler;
import io.kvcluster.node.rpc.MetricsView;
import io.kvcluster.node.rpc.NodeInfo;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.ScriptedWatcher;
import io.kvcluster.node.rpc.TlsAcceptor;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.AllowedHosts;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Runs the HTTP server with a security volume and the real access control on free loopback ports. */
final class SecureHttpFixture implements AutoCloseable {
    static final InetSocketAddress FREE_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    static final CertificateAuthority CA = TestVolumes.newCa();
    static final CertificateAuthority CLIENT_CA = TestVolumes.newCa();
    static final SSLContext TLS = client(null, CA);
    static final String ALLOWED_ORIGIN = "https://shop.example";

    private static final TestIssuer ISSUER = new TestIssuer();

    final MapHandler store = new MapHandler();
    final ScriptedWatcher watcher = new ScriptedWatcher();

    /** The reasons of the rejections that were counted, whether enforced or not. */
    final Queue<Reason> rejections = new ConcurrentLinkedQueue<>();

    final RpcBackend backend = new RpcBackend(
            new NodeInfo("demo", "demo-0", "0.1.0"),
            KeyService.of(store, store, store, watcher),
            new OneNode(),
            () -> new HealthView.Health(NodeStatus.Phase.SERVING, ""),
            _ -> new MetricsView.Page("text/plain", new byte[0]));
    final NodeSecurity security;
    final HttpServer http;
    private final SystemEnvironment environment;

    SecureHttpFixture(Path directory, SecurityVolume volume) throws IOException {
        this(directory, volume, ListenAddresses.of(FREE_PORT), RpcFixture.LONG_TIMEOUT_LIMITS, new TlsAcceptor());
    }

    SecureHttpFixture(Path directory, SecurityVolume volume, ListenAddresses https, RpcLimits limits, TlsAcceptor tls)
            throws IOException {
        environment = new SystemEnvironment(new FileDisk(directory));
        security = NodeSecurity.of(volume);
        Loop loop = environment.newLoop("access", 1024);
        AccessControl access = AccessControl.start(
                security, environment, loop, AuditLog.start(loop, (reason, _) -> rejections.add(reason)));
        http = HttpServer.start(
                ListenAddresses.of(FREE_PORT),
                https,
                loops(),
                new ClientSecurity(security, access),
                backend,
                RpcFixture.CLOCK,
                limits,
                new HttpOrigins(Set.of(ALLOWED_ORIGIN), AllowedHosts.DEFAULT),
                tls,
                Duration.ofMillis(50));
    }

    EventLoops loops() {
        return environment.network(2);
    }

    /** A volume that trusts {@link #CLIENT_CA} and the tokens of {@link #serviceAccountToken}. */
    static SecurityVolume volume(ClientAuthMode mode, AccessRule... rules) {
        SecurityVolume plain = TestVolumes.volume(CA, PeerTlsStage.STRICT, mode, rules);

        return new SecurityVolume(
                plain.settings().toBuilder()
                        .setServiceAccounts(ISSUER.settings())
                        .build(),
                plain.node(),
                plain.trust(),
                Optional.empty(),
                List.of(CLIENT_CA.certificate()),
                Optional.empty());
    }

    static AccessRule.Builder user(String name, Token token, Permission... allow) {
        return AccessRule.newBuilder()
                .setUser(name)
                .addTokenSha256(token.sha256())
                .addAllAllow(List.of(allow));
    }

    /** Returns a header line to append to a request line. */
    static String bearer(Token token) {
        return "\r\nAuthorization: Bearer " + token.reveal();
    }

    static String basic(Token token) {
        return "\r\nAuthorization: Basic "
                + Base64.getEncoder().encodeToString(("any:" + token.reveal()).getBytes(UTF_8));
    }

    /** @param account NAMESPACE/NAME */
    static Token serviceAccountToken(String account, Instant expiry) throws InvalidSecurityFileException {
        return Token.parse("token", ISSUER.sign(TestIssuer.claims(account, expiry)));
    }

    static SSLContext client(@Nullable KeyedCertificate own, CertificateAuthority trusted) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    own == null ? new KeyManager[0] : new KeyManager[] {TlsManagers.keyManager(own)},
                    new TrustManager[] {TlsManagers.trustManager(List.of(trusted.certificate()))},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    int httpsPort() {
        return http.httpsPorts().getFirst();
    }

    /** Returns a socket whose handshake has not begun. */
    static SSLSocket socket(SSLContext tls, int port) throws IOException {
        SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        return socket;
    }

    /** @param tls null for the plaintext port */
    RawHttp connect(@Nullable SSLContext tls) throws IOException {
        return tls == null ? new RawHttp(http.port()) : new RawHttp(socket(tls, httpsPort()));
    }

    /** @param headers lines that each start with CRLF */
    RawHttp.Response request(@Nullable SSLContext tls, String methodAndTarget, String headers, String body)
            throws IOException {
        try (RawHttp connection = connect(tls)) {
            return exchange(connection, methodAndTarget, headers, body);
        }
    }

    static RawHttp.Response exchange(RawHttp connection, String methodAndTarget, String headers, String body)
            throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        connection.send(
                methodAndTarget + " HTTP/1.1" + headers + (body.isEmpty() ? "" : "\r\nContent-Length: " + bytes.length),
                bytes);
        return connection.response(methodAndTarget.startsWith("HEAD"));
    }

    void put(String key, String value) {
        store.values.put(Key.of(key.getBytes(UTF_8)), value.getBytes(UTF_8));
    }

    /** Each further watch sends one event and ends. */
    void acceptShortWatches() {
        watcher.onOpen(sink -> {
            sink.accept(new WatchEvent.Synced("t0"));
            sink.fail(new Outcome.NotApplied(Reason.SHUTTING_DOWN, true, "stopping"));
        });
    }

    @Override
    public void close() throws InterruptedException {
        http.stop(Duration.ZERO);
        environment.close();
    }

    private static final class OneNode implements ClusterView {
        @Override
        public Optional<RingTable> ring() {
            return Optional.of(RingTable.newBuilder()
                    .setCluster("demo")
                    .setEpoch(7)
                    .setMode(Mode.LEADERLESS)
                    .setDefaults(Defaults.newBuilder().setConsistency("eventual"))
                    .addMembers(Member.newBuilder().setIndex(1).setName("demo-0"))
                    .addPartitions(
                            Partition.newBuilder().addReplicas(1).setRead(1).setWrite(1))
                    .build());
        }

        @Override
        public List<NodeView> nodes() {
            return List.of(RpcFixture.NODE);
        }

        @Override
        public Optional<String> leader() {
            return Optional.empty();
        }

        @Override
        public Optional<GetMappingResponse> mapping(Key key) {
            return Optional.of(
                    GetMappingResponse.newBuilder().addReplicas(RpcFixture.NODE).build());
        }
    }
}
