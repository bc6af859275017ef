package io.kvcluster.operator.nodeadmin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.backup.BackupServiceGrpc;
import io.kvcluster.proto.backup.RenewSnapshotsRequest;
import io.kvcluster.proto.security.SecurityStatus;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The operator's connections to a real gRPC server on loopback. The clock stands still unless a test advances it. */
@Tag("lengthy")
class NodeTlsTest {
    private static final ClusterKey CLUSTER = new ClusterKey("ns", "demo");
    private static final NodeTarget TARGET = new NodeTarget("demo-0", "uid-0", "127.0.0.1");
    private static final Duration YEAR = Duration.ofDays(365);

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    private final CertificateAuthority ca = CertificateAuthority.create("ours", now.get(), YEAR);
    private final OperatorTls operator = operatorTls();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private Server server;
    private final GrpcNodeAdmin admin = new GrpcNodeAdmin(
            now::get, (target, tls) -> GrpcNodeAdmin.channel(target.address(), server.getPort(), tls));

    @AfterEach
    void stop() {
        admin.close();
        server.shutdownNow();
    }

    @Test
    void everyCallUsesMutualTls() throws IOException {
        start(tls(ca, TlsNames.NODE), 7, Route.Plaintext.NEVER);
        assertThat(awaitLiveness(Liveness.UP).report().orElseThrow().security().overTls())
                .isTrue();
        callEverything();
        assertThat(calls).containsExactly("WatchStatus", "FetchRing", "PushRing", "RenewSnapshots");
    }

    @Test
    void aNewCertificateReplacesTheStreamWithoutALivenessChange() throws IOException {
        start(tls(ca, TlsNames.NODE), 7, Route.Plaintext.NEVER);
        Instant since = awaitLiveness(Liveness.UP).since();
        now.updateAndGet(time -> time.plusSeconds(1));
        admin.route(CLUSTER, Map.of(TARGET.uid(), new Route(Optional.of(operatorTls()), Route.Plaintext.NEVER)));
        await().until(() -> state().orElseThrow().lastReportAt().orElseThrow().isAfter(since));
        assertThat(calls).containsExactly("WatchStatus", "WatchStatus");
        assertThat(state().orElseThrow().since()).isEqualTo(since);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plaintext", "other CA", "other name"})
    void aServerThatFailsVerificationReceivesNoCall(String kind) throws IOException {
        start(
                switch (kind) {
                    case "plaintext" -> InsecureServerCredentials.create();
                    case "other CA" -> tls(CertificateAuthority.create("theirs", now.get(), YEAR), TlsNames.NODE);
                    default -> tls(ca, TlsNames.OPERATOR);
                },
                0,
                Route.Plaintext.NEVER);
        assertThat(awaitLiveness(Liveness.DOWN).report()).isEmpty();
        callEverything();
        assertThat(calls).isEmpty();
    }

    @Test
    void anImageWithoutTlsIsAskedOnlyForItsStatus() throws IOException {
        start(InsecureServerCredentials.create(), 0, Route.Plaintext.STATUS);
        assertThat(awaitLiveness(Liveness.UP).report().orElseThrow().security().supportsTls())
                .isFalse();
        callEverything();
        assertThat(calls).containsExactly("WatchStatus");
    }

    @Test
    void aPlaintextReportOfANodeWithTlsIsIgnored() throws IOException {
        start(InsecureServerCredentials.create(), 7, Route.Plaintext.STATUS);
        assertThat(awaitLiveness(Liveness.DOWN).report()).isEmpty();
        assertThat(calls).contains("WatchStatus");
    }

    private void callEverything() {
        admin.fetchRing(TARGET);
        admin.push(
                CLUSTER,
                TARGET,
                new Publication(
                        FakeKubernetes.settled("{replicas: 3, partitions: 8}").ring(), Map.of(), Map.of()));
        admin.backupService(TARGET).renewSnapshots(RenewSnapshotsRequest.getDefaultInstance());
    }

    /** Advances the clock only for a redial, so that a node is down because of failures and not of silence. */
    private WatchState awaitLiveness(Liveness liveness) {
        await().until(() -> {
            if (liveness == Liveness.DOWN) {
                now.updateAndGet(time -> time.plus(NodeWatch.FIRST_REDIAL));
            }
            return state().filter(state -> state.liveness() == liveness).isPresent();
        });
        return state().orElseThrow();
    }

    private Optional<WatchState> state() {
        return Optional.ofNullable(admin.states(CLUSTER).get(TARGET.uid()));
    }

    private OperatorTls operatorTls() {
        return new OperatorTls(
                ca.issue("operator", List.of(TlsNames.OPERATOR), now.get(), YEAR),
                ca.root().chain());
    }

    private ServerCredentials tls(CertificateAuthority issuer, String name) {
        return TlsServerCredentials.newBuilder()
                .keyManager(TlsManagers.keyManager(issuer.issue("node", List.of(name, "localhost"), now.get(), YEAR)))
                .trustManager(TlsManagers.trustManager(ca.root().chain()))
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
    }

    private void start(ServerCredentials credentials, long revision, Route.Plaintext plaintext) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(new NodeAdminServiceGrpc.NodeAdminServiceImplBase() {
                    @Override
                    public void watchStatus(WatchStatusRequest request, StreamObserver<NodeStatus> responses) {
                        responses.onNext(NodeStatus.newBuilder()
                                .setSecurity(SecurityStatus.newBuilder().setRevision(revision))
                                .build());
                    }
                })
                .addService(new BackupServiceGrpc.BackupServiceImplBase() {})
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, io.grpc.Metadata headers, ServerCallHandler<Q, R> next) {
                        calls.add(call.getMethodDescriptor().getBareMethodName());
                        return next.startCall(call, headers);
                    }
                })
                .build()
                .start();
        admin.route(CLUSTER, Map.of(TARGET.uid(), new Route(Optional.of(operator), plaintext)));
        admin.watch(CLUSTER, Set.of(TARGET), Duration.ofMinutes(10));
    }
}
