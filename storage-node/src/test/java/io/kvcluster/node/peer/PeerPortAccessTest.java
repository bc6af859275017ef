package io.kvcluster.node.peer;

import static io.kvcluster.proto.security.PeerTlsStage.CONNECT;
import static io.kvcluster.proto.security.PeerTlsStage.STRICT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Empty;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoUtils;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.SystemClock;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.backup.BackupServiceGrpc;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerServiceGrpc;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import java.io.IOException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who may call the peer port, over real sockets. */
@Timeout(180)
class PeerPortAccessTest {
    private static final CertificateAuthority CA = TestVolumes.newCa();
    private static final CertificateAuthority CLIENT_CA = TestVolumes.newCa();
    private static final MethodDescriptor<?, ?> LINK = PeerServiceGrpc.getConnectMethod();
    private static final MethodDescriptor<?, ?> WATCH = NodeAdminServiceGrpc.getWatchStatusMethod();
    private static final MethodDescriptor<?, ?> PUSH = NodeAdminServiceGrpc.getPushRingMethod();
    /** The health service stands for a service that is added to the port later. */
    private static final List<ServiceDescriptor> OTHER_SERVICES = List.of(
            NodeAdminServiceGrpc.getServiceDescriptor(),
            BackupServiceGrpc.getServiceDescriptor(),
            HealthGrpc.getServiceDescriptor());

    private final EventLoops loops = new EventLoops("test", 2, Throwable::printStackTrace);
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<String> audit = new CopyOnWriteArrayList<>();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<ServerCall<?, ?>> serverCalls = new CopyOnWriteArrayList<>();
    private volatile Duration clockOffset = Duration.ZERO;
    private NodeSecurity security;
    private GrpcTransport transport;

    private enum Caller {
        PLAINTEXT(null),
        NO_CERTIFICATE(null),
        FOREIGN_CA(TestVolumes.issue(TestVolumes.newCa(), "foreign", TlsNames.NODE, TlsNames.OPERATOR)),
        CLIENT_CERTIFICATE(TestVolumes.issue(CLIENT_CA, "client", TlsNames.NODE, TlsNames.OPERATOR)),
        EXPIRED(dated(Duration.ofDays(-3))),
        NOT_YET_VALID(dated(Duration.ofDays(3))),
        /** Has the operator's name only as its common name. */
        OTHER_NAME(TestVolumes.issue(CA, TlsNames.OPERATOR, "*.kvcluster.internal")),
        NODE(TestVolumes.issue(CA, "node", TlsNames.NODE)),
        OPERATOR(TestVolumes.issue(CA, "operator", TlsNames.OPERATOR));

        @SuppressWarnings("ImmutableEnumChecker") // Certificates and keys are immutable.
        final KeyedCertificate certificate;

        Caller(KeyedCertificate certificate) {
            this.certificate = certificate;
        }

        private static KeyedCertificate dated(Duration fromNow) {
            return CA.issue(
                    "dated",
                    List.of(TlsNames.NODE, TlsNames.OPERATOR),
                    Instant.now().plus(fromNow),
                    Duration.ofDays(1));
        }

        /** OK if the call reaches its service, and UNAVAILABLE if the handshake fails. */
        Code expected(PeerTlsStage stage, boolean link) {
            return switch (this) {
                case PLAINTEXT -> stage == STRICT ? Code.FAILED_PRECONDITION : Code.OK;
                case NO_CERTIFICATE -> Code.UNAUTHENTICATED;
                case FOREIGN_CA, CLIENT_CERTIFICATE, EXPIRED, NOT_YET_VALID -> Code.UNAVAILABLE;
                case OTHER_NAME -> Code.PERMISSION_DENIED;
                case NODE -> link ? Code.OK : Code.PERMISSION_DENIED;
                case OPERATOR -> link ? Code.PERMISSION_DENIED : Code.OK;
            };
        }
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        transport.close();
        loops.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCEPT", "CONNECT", "STRICT"})
    void everyCallerAgainstEveryMethod(PeerTlsStage stage) throws Exception {
        start(stage);
        List<MethodDescriptor<?, ?>> methods =
                new ArrayList<>(PeerServiceGrpc.getServiceDescriptor().getMethods());
        OTHER_SERVICES.forEach(service -> methods.addAll(service.getMethods()));
        for (Caller caller : Caller.values()) {
            ManagedChannel channel = connect(caller);
            for (MethodDescriptor<?, ?> method : methods) {
                int served = serverCalls.size() + Collections.frequency(events, "link opened");
                Code expected = caller.expected(stage, method.equals(LINK));
                Status status = new Call(channel, method).started.get();

                String what = caller + " calls " + method.getFullMethodName() + ": " + status;
                assertThat(status.getCode()).as(what).isEqualTo(expected);
                await(what)
                        .pollDelay(Duration.ZERO)
                        .until(() -> serverCalls.size() + Collections.frequency(events, "link opened")
                                == served + (expected == Code.OK ? 1 : 0));
            }
        }
    }

    @Test
    void aPlaintextCallIsRefusedWithCauseAndFix() throws Exception {
        start(STRICT);
        assertThat(new Call(connect(Caller.PLAINTEXT), PUSH).started.get().getDescription())
                .startsWith("TLS_REQUIRED")
                .contains("Strict", "spec.security.peerTls");
    }

    @Test
    void reportsRefusalsAndAdminCalls() throws Exception {
        start(STRICT);
        for (Caller caller : List.of(Caller.PLAINTEXT, Caller.NO_CERTIFICATE, Caller.NODE, Caller.OPERATOR)) {
            new Call(connect(caller), PUSH).started.get();
        }
        open(Caller.OPERATOR, WATCH);
        open(Caller.OPERATOR, NodeAdminServiceGrpc.getFetchRingMethod());
        open(Caller.NODE, LINK);

        String push = " kvcluster.v1.NodeAdminService/PushRing";
        assertThat(audit)
                .containsExactly(
                        "TLS_REQUIRED 127.0.0.1 anonymous" + push,
                        "UNAUTHENTICATED 127.0.0.1 anonymous" + push,
                        "FORBIDDEN 127.0.0.1 certificate:node" + push,
                        "admin 127.0.0.1 certificate:operator" + push);
    }

    @Test
    void plaintextStreamsEndInTheStageStrict() throws Exception {
        start(CONNECT);
        Call link = open(Caller.PLAINTEXT, LINK);
        Call watch = open(Caller.PLAINTEXT, WATCH);
        ServerCall<?, ?> watchOnServer = serverCalls.getLast();
        Call kept = open(Caller.OPERATOR, WATCH);
        assertThat(transport.plaintextConnections())
                .as("the operator's are not counted")
                .isOne();

        security.adopt(PeerVolumes.inStage(security.current().orElseThrow(), STRICT));

        assertThat(link.closed.get().getDescription()).startsWith("TLS_REQUIRED");
        assertThat(watch.closed.get().getDescription()).startsWith("TLS_REQUIRED");
        await().until(() -> events.containsAll(List.of("link closed", "cancelled")));
        await().until(() -> transport.plaintextConnections() == 0);
        assertThat(watchOnServer.isCancelled()).isTrue();
        // The service may not have noticed yet, so this must not throw.
        watchOnServer.close(Status.OK, new Metadata());
        serverCalls.getLast().close(Status.ABORTED, new Metadata());
        assertThat(kept.closed.get().getCode()).isEqualTo(Code.ABORTED);
    }

    @Test
    void streamsAndConnectionsOfARemovedCaAreUseless() throws Exception {
        start(STRICT);
        ManagedChannel operator = connect(Caller.OPERATOR);
        Call watch = new Call(operator, WATCH);
        assertThat(watch.started.get().isOk()).isTrue();
        Call link = open(Caller.NODE, LINK);

        security.adopt(TestVolumes.volume(TestVolumes.newCa(), STRICT, ClientAuthMode.DISABLED));

        assertThat(watch.closed.get().getCode()).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(link.closed.get().getCode()).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(new Call(operator, PUSH).started.get().getCode()).isEqualTo(Code.UNAUTHENTICATED);
    }

    @Test
    void aConnectionDoesNotOutliveItsCertificate() throws Exception {
        start(STRICT);
        ManagedChannel operator = connect(Caller.OPERATOR);
        assertThat(new Call(operator, PUSH).started.get().isOk()).isTrue();
        clockOffset = Duration.ofDays(366);
        assertThat(new Call(operator, PUSH).started.get().getCode()).isEqualTo(Code.UNAUTHENTICATED);
    }

    @Test
    void countsFollowANewCertificateImmediately() throws Exception {
        start(STRICT);
        open(Caller.NODE, LINK);
        open(Caller.OPERATOR, WATCH);
        security.adopt(PeerVolumes.inStage(security.current().orElseThrow(), CONNECT));
        assertThat(transport.outdatedConnections()).isZero();

        security.adopt(TestVolumes.volume(CA, CONNECT, ClientAuthMode.DISABLED));
        assertThat(transport.outdatedConnections()).isOne();
        assertThat(transport.plaintextConnections()).isZero();
    }

    /** A resumed handshake carries no certificate, so the client's trust manager would not be called. */
    @Test
    void sessionsAreNotResumed() throws Exception {
        start(STRICT);
        AtomicInteger fullHandshakes = new AtomicInteger();
        X509TrustManager trust = TlsManagers.trustManager(List.of(CA.certificate()));
        X509TrustManager counting = new X509TrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
                trust.checkClientTrusted(chain, type);
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
                trust.checkServerTrusted(chain, type);
                fullHandshakes.incrementAndGet();
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return trust.getAcceptedIssuers();
            }
        };
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {TlsManagers.keyManager(Caller.NODE.certificate)},
                new TrustManager[] {counting},
                null);
        for (int i = 0; i < 3; i++) {
            try (SSLSocket socket =
                    (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", transport.port())) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {"h2"});
                socket.setSSLParameters(parameters);
                // The server's HTTP/2 settings follow any session ticket.
                assertThat(socket.getInputStream().read()).isNotNegative();
            }
        }
        assertThat(fullHandshakes).hasValue(3);
    }

    private void start(PeerTlsStage stage) throws IOException {
        SecurityVolume plain = TestVolumes.volume(CA, stage, ClientAuthMode.PERMISSIVE);
        security = NodeSecurity.of(new SecurityVolume(
                plain.settings(),
                plain.node(),
                plain.trust(),
                Optional.empty(),
                List.of(CLIENT_CA.certificate()),
                Optional.empty()));
        Clock system = new SystemClock();
        transport = new GrpcTransport(new GrpcTransport.Config("127.0.0.1", 0, 1), loops, security, new Clock() {
            @Override
            public long wallMillis() {
                return system.wallMillis() + clockOffset.toMillis();
            }

            @Override
            public long nanos() {
                return system.nanos();
            }
        });
        transport.accept(_ -> new Transport.Listener<>() {
            @Override
            public void opened(Transport.Link<PeerFrame> link) {
                events.add("link opened");
            }

            @Override
            public void received(PeerFrame frame) {}

            @Override
            public void ready() {}

            @Override
            public void closed(String reason) {
                events.add("link closed");
            }
        });
        transport.start(OTHER_SERVICES.stream().map(this::holdingCallsOpen).toList(), new PeerPortListener() {
            @Override
            public void refused(String address, String identity, String method, Reason reason) {
                audit.add(String.join(" ", reason.name(), address, identity, method));
            }

            @Override
            public void adminCall(String address, String identity, String method) {
                audit.add(String.join(" ", "admin", address, identity, method));
            }
        });
    }

    private BindableService holdingCallsOpen(ServiceDescriptor service) {
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service.getName());
        service.getMethods().forEach(method -> holdOpen(definition, method));
        return definition::build;
    }

    private <Q, R> void holdOpen(ServerServiceDefinition.Builder definition, MethodDescriptor<Q, R> method) {
        // gRPC does not flush the headers of a unary call before its response.
        MethodDescriptor<Q, R> streaming = method.toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        definition.addMethod(streaming, (call, _) -> {
            serverCalls.add(call);
            call.sendHeaders(new Metadata());
            return new ServerCall.Listener<>() {
                @Override
                public void onCancel() {
                    events.add("cancelled");
                }
            };
        });
    }

    private ManagedChannel connect(Caller caller) {
        TlsChannelCredentials.Builder tls =
                TlsChannelCredentials.newBuilder().trustManager(TlsManagers.trustManager(List.of(CA.certificate())));
        if (caller.certificate != null) {
            tls.keyManager(new FixedKey(caller.certificate));
        }
        ChannelCredentials credentials = caller == Caller.PLAINTEXT ? InsecureChannelCredentials.create() : tls.build();
        channels.add(Grpc.newChannelBuilderForAddress("127.0.0.1", transport.port(), credentials)
                .overrideAuthority(TlsNames.NODE)
                .build());
        return channels.getLast();
    }

    private Call open(Caller caller, MethodDescriptor<?, ?> method) throws Exception {
        Call call = new Call(connect(caller), method);
        assertThat(call.started.get().getCode()).isEqualTo(Code.OK);
        return call;
    }

    private static final class Call extends ClientCall.Listener<Empty> {
        /** OK when the service has sent its headers. */
        final CompletableFuture<Status> started = new CompletableFuture<>();

        final CompletableFuture<Status> closed = new CompletableFuture<>();

        Call(ManagedChannel channel, MethodDescriptor<?, ?> method) {
            MethodDescriptor.Marshaller<Empty> empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
            // The headers of a streaming call are sent without waiting for a request.
            ClientCall<Empty, Empty> call = channel.newCall(
                    method.toBuilder(empty, empty)
                            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                            .build(),
                    CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.request(1);
        }

        @Override
        public void onHeaders(Metadata headers) {
            started.complete(Status.OK);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            started.complete(status);
            closed.complete(status);
        }
    }

    /** Presents its certificate even if the server does not list its issuer. */
    private static final class FixedKey extends X509ExtendedKeyManager {
        private final KeyedCertificate certificate;

        FixedKey(KeyedCertificate certificate) {
            this.certificate = certificate;
        }

        @Override
        public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
            return "key";
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return "key";
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[] {"key"};
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[0];
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            throw new UnsupportedOperationException();
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return certificate.chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return certificate.key();
        }
    }
}
