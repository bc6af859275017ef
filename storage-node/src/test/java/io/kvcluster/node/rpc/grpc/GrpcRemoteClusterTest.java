package io.kvcluster.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.link.RemoteCluster.Reply;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.rpc.ScriptedEndpoint;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.ImportedRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls a real client port through the transport between clusters. */
class GrpcRemoteClusterTest {
    private static final long LONG = TimeUnit.MINUTES.toNanos(1);
    private static final long SHORT = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int IMPORT_BYTES = 64 * 1024;
    private static final Reply<ClusterDescription> WEST = new Reply.Received<>(ScriptedEndpoint.WEST);
    private static final ImportResponse RESPONSE =
            ImportResponse.newBuilder().addFailed(0).setFailure("no quorum").build();

    private final AtomicLong nanos = new AtomicLong();
    private final EventLoops loops = new EventLoops("east", 1, Throwable::printStackTrace);
    private final GrpcRemoteCluster remote = new GrpcRemoteCluster(
            loops,
            new Clock() {
                @Override
                public long nanos() {
                    return nanos.get();
                }

                @Override
                public long wallMillis() {
                    return 0;
                }
            },
            IMPORT_BYTES,
            NodeSecurity.none());
    private final RpcFixture west = new RpcFixture(RpcFixture.limits(1, Duration.ofSeconds(5)));
    private final LoopbackProxy proxy = new LoopbackProxy(west.grpc.port());
    private final String direct = "localhost:" + west.grpc.port();

    GrpcRemoteClusterTest() throws Exception {}

    @AfterEach
    void stop() throws Exception {
        remote.close();
        proxy.close();
        west.close();
        loops.close();
    }

    private Reply<ClusterDescription> handshake(String address, long timeoutNanos) {
        CompletableFuture<Reply<ClusterDescription>> reply = new CompletableFuture<>();
        remote.handshake(address, HandshakeRequest.getDefaultInstance(), timeoutNanos, reply::complete);
        return reply.orTimeout(2, TimeUnit.MINUTES).join();
    }

    private CompletableFuture<Reply<ImportResponse>> send(String address, ImportRequest request, long timeoutNanos) {
        CompletableFuture<Reply<ImportResponse>> reply = new CompletableFuture<>();
        remote.importRecords(address, request, timeoutNanos, reply::complete);
        return reply.orTimeout(2, TimeUnit.MINUTES);
    }

    private static ImportRequest request(int recordBytes) {
        return ImportRequest.newBuilder()
                .setLinkId("0123456789abcdef")
                .addRecords(ImportedRecord.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[Limits.KEY_BYTES]))
                        .setRecord(ByteString.copyFrom(new byte[recordBytes])))
                .build();
    }

    private static String cause(Reply<?> reply) {
        assertThat(reply).isInstanceOf(Reply.Failed.class);
        return ((Reply.Failed<?>) reply).cause();
    }

    @Test
    void aRecordAsLargeAsAPeerMessageIsImported() throws Exception {
        ImportRequest large = request(Limits.PEER_MESSAGE_BYTES);
        var reply = send(direct, large, LONG);

        ScriptedEndpoint.Import arrived = west.replication.next();
        assertThat(arrived.request().equals(large)).isTrue();
        arrived.done().accept(RESPONSE);
        assertThat(reply.join()).isEqualTo(new Reply.Received<>(RESPONSE));
    }

    @Test
    void callsAreNotClientRequests() throws Exception {
        var first = send(direct, request(1), LONG);
        var second = send(direct, request(1), LONG);
        List<ScriptedEndpoint.Import> running = List.of(west.replication.next(), west.replication.next());

        assertThat(handshake(direct, LONG)).isEqualTo(WEST);
        assertThat(west.grpc.inFlightRequests()).isZero();
        running.forEach(each -> each.done().accept(RESPONSE));
        assertThat(List.of(first.join(), second.join())).containsOnly(new Reply.Received<>(RESPONSE));
    }

    @Test
    void importsBeyondTheMemoryLimitFailAtOnceWhileHandshakesContinue() throws Exception {
        var first = send(direct, request(IMPORT_BYTES), LONG);

        var refused = send(direct, request(1), LONG);
        assertThat(refused).isDone();
        assertThat(cause(refused.join())).contains(direct, "limit");
        assertThat(handshake(direct, LONG)).isEqualTo(WEST);

        west.replication.next().done().accept(RESPONSE);
        first.join();
        var later = send(direct, request(1), LONG);
        west.replication.next().done().accept(RESPONSE);
        assertThat(later.join()).isEqualTo(new Reply.Received<>(RESPONSE));
    }

    @Test
    void theFirstAttemptAfterAnOutageSucceeds() {
        proxy.refuse(true);
        for (int i = 0; i < 10; i++) {
            assertThat(cause(handshake(proxy.address(), LONG))).contains(proxy.address());
            nanos.addAndGet(RemoteChannel.MIN_AGE_NANOS);
        }
        assertThat(proxy.accepted()).isGreaterThanOrEqualTo(10);

        proxy.refuse(false);
        assertThat(handshake(proxy.address(), LONG)).isEqualTo(WEST);
    }

    @Test
    void callsDuringAnOutageShareAConnectionAttempt() {
        proxy.refuse(true);
        for (int i = 0; i < 50; i++) {
            assertThat(handshake(proxy.address(), LONG)).isInstanceOf(Reply.Failed.class);
        }
        // gRPC's own backoff adds a few attempts on a slow machine.
        assertThat(proxy.accepted()).isLessThan(25);
    }

    @Test
    void aSilentConnectionIsReplacedAndClosed() {
        assertThat(handshake(proxy.address(), LONG)).isEqualTo(WEST);
        nanos.addAndGet(RemoteChannel.MIN_AGE_NANOS);
        proxy.silence();

        assertThat(cause(handshake(proxy.address(), SHORT)))
                .isEqualTo("no response from " + proxy.address() + " within 100 ms");
        assertThat(handshake(proxy.address(), LONG)).isEqualTo(WEST);
        assertThat(proxy.accepted()).isEqualTo(2);
        await().atMost(Duration.ofMinutes(1)).until(() -> proxy.open() == 1);
    }

    @Test
    void aWorkingConnectionIsKeptUntilItsMaximumAge() {
        assertThat(handshake(proxy.address(), LONG)).isEqualTo(WEST);
        nanos.addAndGet(RemoteChannel.MAX_AGE_NANOS - 1);
        assertThat(handshake(proxy.address(), LONG)).isEqualTo(WEST);
        assertThat(proxy.accepted()).isEqualTo(1);

        nanos.incrementAndGet();
        assertThat(handshake(proxy.address(), LONG)).isEqualTo(WEST);
        assertThat(proxy.accepted()).isEqualTo(2);
    }

    @Test
    void anotherAddressGetsAnotherConnectionAndTheOldOneFinishesItsCalls() throws Exception {
        var running = send(proxy.address(), request(1), LONG);
        ScriptedEndpoint.Import arrived = west.replication.next();

        assertThat(handshake(direct, LONG)).isEqualTo(WEST);
        arrived.done().accept(RESPONSE);

        assertThat(running.join()).isEqualTo(new Reply.Received<>(RESPONSE));
        await().atMost(Duration.ofMinutes(1)).until(() -> proxy.open() == 0);
    }

    @Test
    void closingFailsRunningAndLaterCalls() throws Exception {
        var running = send(proxy.address(), request(1), LONG);
        west.replication.next();

        remote.close();

        assertThat(cause(running.join())).doesNotContain("no response");
        assertThat(cause(handshake(direct, LONG))).isEqualTo("this node is shutting down");
        await().atMost(Duration.ofMinutes(1)).until(() -> proxy.open() == 0);
    }

    @Test
    void aPortWithoutLinksIsNamed() throws Exception {
        Server other = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .build()
                .start();
        try {
            String address = "127.0.0.1:" + other.getPort();
            assertThat(cause(handshake(address, LONG))).startsWith(address + " does not serve links");
        } finally {
            other.shutdownNow();
        }
    }

    @Test
    void theHttpPortIsNamedAsAWrongAddress() {
        assertThat(cause(handshake("127.0.0.1:" + west.http.port(), LONG))).contains("client port");
    }

    @Test
    void aClosedPortIsNamed() throws Exception {
        proxy.close();
        assertThat(cause(handshake(proxy.address(), LONG)))
                .isEqualTo("no connection to " + proxy.address() + ": Connection refused");
    }

    @Test
    void anIpv6AddressIsAccepted() {
        String mapped = "[::ffff:127.0.0.1]:" + west.grpc.port();
        assertThat(handshake(mapped, LONG)).isEqualTo(WEST);
    }

    @Test
    void anUnknownHostIsNamed() {
        Status status = Status.UNAVAILABLE.withCause(new RuntimeException(new UnknownHostException("west")));
        assertThat(RemoteFailures.describe("west:50051", Optional.empty(), status, new Metadata(), LONG))
                .isEqualTo("cannot resolve the host name in west:50051");
    }
}
