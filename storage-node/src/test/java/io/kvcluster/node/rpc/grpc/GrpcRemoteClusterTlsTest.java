package io.kvcluster.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.link.RemoteCluster.Reply;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ScriptedEndpoint;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.node.security.TlsDetection;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls a server that, like a client port, accepts both TLS and plaintext, so that a fallback would be noticed. */
class GrpcRemoteClusterTlsTest {
    private static final long TIMEOUT = TimeUnit.MINUTES.toNanos(1);
    private static final Reply<ClusterDescription> WEST = new Reply.Received<>(ScriptedEndpoint.WEST);
    private static final CertificateAuthority EAST_CA = TestVolumes.newCa();
    private static final CertificateAuthority WEST_CA = TestVolumes.newCa();
    private static final CertificateAuthority CLIENT_CA =
            CertificateAuthority.create("clients", Instant.now(), Duration.ofDays(1));
    private static final KeyedCertificate WEST_NODE = TestVolumes.issue(WEST_CA, "west", TlsNames.NODE, "localhost");

    /** A call as the server saw it. Absent values are empty strings. */
    private record Call(boolean tls, String authorization, String commonName) {}

    private final Token token = Token.generate();
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final ScriptedEndpoint endpoint = new ScriptedEndpoint();
    private final EventLoops loops = new EventLoops("east", 1, Throwable::printStackTrace);
    private final NodeSecurity security = NodeSecurity.of(volume(ClientAuthMode.DISABLED, Optional.empty()));
    private final GrpcRemoteCluster remote =
            new GrpcRemoteCluster(loops, SystemEnvironment.systemClock(), 1 << 20, security);
    private volatile Optional<Problem> refusal = Optional.empty();
    private Server server = serve(tlsOrPlaintext(WEST_NODE));
    private LoopbackProxy proxy = new LoopbackProxy(server.getPort());

    GrpcRemoteClusterTlsTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        remote.close();
        proxy.close();
        server.shutdownNow();
        loops.close();
    }

    private static ServerCredentials tlsOrPlaintext(KeyedCertificate certificate) throws SSLException {
        SslContext context = GrpcSslContexts.configure(SslContextBuilder.forServer(TlsManagers.keyManager(certificate)))
                .trustManager(CLIENT_CA.certificate())
                .clientAuth(ClientAuth.OPTIONAL)
                .build();
        return TlsDetection.credentials(() -> Optional.of(context));
    }

    private Server serve(ServerCredentials credentials) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(new GrpcReplication(endpoint, NodeSecurity.none()))
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
                        String authorization =
                                headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));
                        calls.add(new Call(
                                session != null,
                                Objects.toString(authorization, ""),
                                session == null ? "" : commonName(session)));
                        if (refusal.isEmpty()) {
                            return next.startCall(call, headers);
                        }
                        GrpcProblems.close(call, refusal.get());
                        return new ServerCall.Listener<>() {};
                    }
                })
                .build()
                .start();
    }

    private void replaceServer(ServerCredentials credentials) throws IOException {
        proxy.close();
        server.shutdownNow();
        server = serve(credentials);
        proxy = new LoopbackProxy(server.getPort());
    }

    private static String commonName(SSLSession session) {
        try {
            return Certificates.commonName((X509Certificate) session.getPeerCertificates()[0])
                    .orElseThrow();
        } catch (SSLPeerUnverifiedException anonymous) {
            return "";
        }
    }

    private static SecurityVolume volume(ClientAuthMode mode, Optional<Credentials> link) {
        SecurityVolume base = TestVolumes.volume(EAST_CA, PeerTlsStage.STRICT, mode);
        return new SecurityVolume(base.settings(), base.node(), base.trust(), base.server(), base.clientCas(), link);
    }

    private static Credentials credentials(CertificateAuthority trust, String serverName, Token token) {
        return new Credentials(List.of(trust.certificate()), serverName, Optional.of(token), Optional.empty());
    }

    private static Credentials credentials(KeyedCertificate client) {
        return new Credentials(List.of(WEST_CA.certificate()), TlsNames.NODE, Optional.empty(), Optional.of(client));
    }

    private void use(Credentials link) {
        security.adopt(volume(ClientAuthMode.DISABLED, Optional.of(link)));
    }

    private Reply<ClusterDescription> handshake() {
        CompletableFuture<Reply<ClusterDescription>> reply = new CompletableFuture<>();
        remote.handshake(proxy.address(), HandshakeRequest.getDefaultInstance(), TIMEOUT, reply::complete);
        return reply.orTimeout(2, TimeUnit.MINUTES).join();
    }

    private CompletableFuture<Reply<ImportResponse>> send() {
        CompletableFuture<Reply<ImportResponse>> reply = new CompletableFuture<>();
        remote.importRecords(proxy.address(), ImportRequest.getDefaultInstance(), TIMEOUT, reply::complete);
        return reply.orTimeout(2, TimeUnit.MINUTES);
    }

    private String cause(Reply<?> reply) {
        assertThat(reply).isInstanceOf(Reply.Failed.class);
        String cause = ((Reply.Failed<?>) reply).cause();
        assertThat(cause).contains(proxy.address()).doesNotContain(token.reveal());
        return cause;
    }

    private void assertNothingIsSent(String... parts) {
        assertThat(cause(handshake())).contains(parts);
        assertThat(cause(send().join())).contains(parts);
        assertThat(calls).isEmpty();
    }

    @Test
    void withoutCredentialsTheLinkUsesPlaintextUnlessClientAuthIsRequired() {
        assertThat(handshake()).isEqualTo(WEST);
        security.adopt(volume(ClientAuthMode.PERMISSIVE, Optional.empty()));
        assertThat(handshake()).isEqualTo(WEST);
        assertThat(calls).containsOnly(new Call(false, "", ""));
        calls.clear();

        security.adopt(volume(ClientAuthMode.REQUIRED, Optional.empty()));
        assertNothingIsSent("clientAuth Required", "set spec.link.credentialsSecret");
        await().atMost(Duration.ofMinutes(1)).until(() -> proxy.open() == 0);

        security.adopt(volume(ClientAuthMode.REQUIRED, Optional.of(credentials(WEST_CA, TlsNames.NODE, token))));
        assertThat(handshake()).isEqualTo(WEST);
        assertThat(calls).containsExactly(new Call(true, "Bearer " + token.reveal(), ""));
    }

    @Test
    void aClientCertificateIsPresented() {
        use(credentials(TestVolumes.issue(CLIENT_CA, "east")));
        assertThat(handshake()).isEqualTo(WEST);
        assertThat(calls).containsExactly(new Call(true, "", "east"));
    }

    @Test
    void changedCredentialsApplyToTheNextCallWhileEarlierCallsFinish() throws Exception {
        Token next = Token.generate();
        List<CompletableFuture<Reply<ImportResponse>>> replies = new ArrayList<>(List.of(send()));
        List<ScriptedEndpoint.Import> running = new ArrayList<>(List.of(endpoint.next()));
        for (Credentials each : List.of(
                credentials(WEST_CA, TlsNames.NODE, token),
                credentials(WEST_CA, TlsNames.NODE, next),
                credentials(TestVolumes.issue(CLIENT_CA, "east")))) {
            use(each);
            replies.add(send());
            running.add(endpoint.next());
        }

        running.forEach(each -> each.done().accept(ImportResponse.getDefaultInstance()));
        assertThat(replies).allSatisfy(reply -> assertThat(reply.join()).isInstanceOf(Reply.Received.class));
        assertThat(calls)
                .containsExactly(
                        new Call(false, "", ""),
                        new Call(true, "Bearer " + token.reveal(), ""),
                        new Call(true, "Bearer " + next.reveal(), ""),
                        new Call(true, "", "east"));
        await().atMost(Duration.ofMinutes(1)).until(() -> proxy.open() == 1);
    }

    @Test
    void aNewVolumeWithTheSameCredentialsKeepsTheConnection() throws Exception {
        Credentials link = credentials(TestVolumes.issue(CLIENT_CA, "east"));
        use(Credentials.parse(link.files()));
        assertThat(handshake()).isEqualTo(WEST);
        use(Credentials.parse(link.files()));
        assertThat(handshake()).isEqualTo(WEST);
        assertThat(proxy.accepted()).isEqualTo(1);
    }

    @Test
    void aWrongCaIsNamed() {
        use(credentials(CLIENT_CA, TlsNames.NODE, token));
        assertNothingIsSent("was not issued by a trusted CA", "ca.crt");
    }

    @Test
    void theClustersOwnCaIsNotTrusted() throws Exception {
        replaceServer(tlsOrPlaintext(TestVolumes.issue(EAST_CA, "east", TlsNames.NODE)));
        use(credentials(WEST_CA, TlsNames.NODE, token));
        assertNothingIsSent("was not issued by a trusted CA");
    }

    @Test
    void withoutACaOnlyPublicCasAreTrusted() {
        use(new Credentials(List.of(), TlsNames.NODE, Optional.of(token), Optional.empty()));
        assertNothingIsSent("was not issued by a trusted CA");
    }

    @Test
    void aWrongNameIsNamed() {
        use(credentials(WEST_CA, "kv.example.com", token));
        assertNothingIsSent("does not have the name kv.example.com", "server-name");
    }

    @Test
    void anExpiredCertificateIsNamed() throws Exception {
        replaceServer(tlsOrPlaintext(WEST_CA.issue(
                "west", List.of(TlsNames.NODE), Instant.now().minus(Duration.ofDays(2)), Duration.ofDays(1))));
        use(credentials(WEST_CA, TlsNames.NODE, token));
        assertNothingIsSent("has expired");
    }

    @Test
    void aClusterWithoutTlsIsNamed() throws Exception {
        use(credentials(WEST_CA, TlsNames.NODE, token));
        for (ServerCredentials plaintext :
                List.of(InsecureServerCredentials.create(), TlsDetection.credentials(Optional::empty))) {
            replaceServer(plaintext);
            assertNothingIsSent("does not accept TLS", "spec.security.clientAuth");
        }
    }

    @Test
    void aHandshakeThatTheServerAbortsIsNamed() throws Exception {
        SslContext noCipherForTheKey = GrpcSslContexts.configure(
                        SslContextBuilder.forServer(TlsManagers.keyManager(WEST_NODE)))
                .protocols("TLSv1.2")
                .ciphers(List.of("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"))
                .build();
        replaceServer(TlsDetection.credentials(() -> Optional.of(noCipherForTheKey)));
        use(credentials(WEST_CA, TlsNames.NODE, token));
        assertNothingIsSent("TLS with", "check the files in spec.link.credentialsSecret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TLS_REQUIRED    | requires TLS; set spec.link.credentialsSecret
            UNAUTHENTICATED | did not authenticate this cluster (the server's text); spec.link.credentialsSecret must
            FORBIDDEN       | does not allow user:east to replicate; add the permission Replicate
            """)
    void aRefusalFailsTheCallAndNamesTheFix(Reason reason, String expected) {
        use(credentials(WEST_CA, TlsNames.NODE, token));
        refusal = Optional.of(
                new Problem(reason, Problem.Effect.NONE, false, "the server's text", Map.of("identity", "user:east")));

        assertThat(cause(handshake())).contains(expected);
        assertThat(cause(send().join())).contains(expected);

        refusal = Optional.empty();
        assertThat(handshake()).isEqualTo(WEST);
    }
}
