package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.DefaultEventLoop;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.kv.WriteResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests that wait in the client, because their node is slower than the caller. */
class BacklogTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final ByteString HALF_WINDOW = ByteString.copyFrom(new byte[UploadWindow.BYTES / 2]);

    private final AtomicLong nanos = new AtomicLong();
    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final SlowService service = new SlowService();
    private Server server;
    private ManagedChannel channel;
    private Node node;

    @BeforeEach
    void start() throws IOException {
        String name = InProcessServerBuilder.generateName();
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(service)
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name)
                .directExecutor()
                .disableRetry()
                .build();
        node = new Node(
                Address.parse("slow", 1), List.of(new Connection(channel, null)), CredentialChanges.NONE, nanos::get);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    @Test
    void largePutWaitsForEarlierOnesAndSmallPutDoesNot() {
        fillWindow();
        var _ = put("large", HALF_WINDOW, TIMEOUT);
        var _ = put("small", ByteString.EMPTY, TIMEOUT);
        awaitReceived("first", "second", "small");
        service.puts.getFirst().onNext(WriteResponse.getDefaultInstance());
        service.puts.getFirst().onCompleted();
        awaitReceived("first", "second", "small", "large");
    }

    @Test
    void largePutThatWaitsTooLongIsNotApplied() {
        fillWindow();
        assertUnsent(put("late", HALF_WINDOW, Duration.ofMillis(100)), "OVERLOADED");
        awaitReceived("first", "second");
    }

    @Test
    void closingFailsAllWaitingPuts() {
        fillWindow();
        var waiting = Stream.generate(() -> put("waiting", HALF_WINDOW, TIMEOUT))
                .limit(5_000)
                .toList();
        node.close();
        waiting.forEach(put -> assertUnsent(put, "NODE_UNREACHABLE"));
    }

    @Test
    void sessionSendsOldestRequestFirst() throws Exception {
        queueTwoRequests(TIMEOUT.dividedBy(2));
        awaitReceived("old", "new");
    }

    @Test
    void sessionSendsNewestRequestFirstOnceTheOldestIsLate() throws Exception {
        queueTwoRequests(TIMEOUT.dividedBy(2).plusSeconds(1));
        awaitReceived("new", "old");
    }

    @Test
    void requestThatExpiresInTheQueueBlamesOnlyASilentNode() throws Exception {
        Session session = openSession();
        var behindBusyNode = offer(session, "busy");
        loop.submit(() -> {
                    nanos.addAndGet(TIMEOUT.toNanos());
                    service.session.onNext(SessionAnswers.getDefaultInstance());
                })
                .get();
        assertUnsent(behindBusyNode, "OVERLOADED");
        var behindSilentNode = offer(session, "silent");
        nanos.addAndGet(TIMEOUT.toNanos());
        assertUnsent(behindSilentNode, "NODE_UNREACHABLE");
    }

    private void queueTwoRequests(Duration apart) throws Exception {
        Session session = openSession();
        var _ = offer(session, "old");
        nanos.addAndGet(apart.toNanos());
        var _ = offer(session, "new");
        loop.submit(() -> service.session.request(1)).get();
    }

    private Session openSession() {
        Session session =
                new Session(new NodeChannel(new Connection(channel, loop), nanos::get), node, loop, nanos::get);
        session.start();
        await().atMost(PATIENCE).until(session::isOpen);
        return session;
    }

    private static CompletableFuture<CallFailure> offer(Session session, String key) {
        CompletableFuture<CallFailure> failure = new CompletableFuture<>();
        assertThat(session.offer(request(key, ByteString.EMPTY), TIMEOUT.toNanos(), "", completing(failure)))
                .isTrue();
        return failure;
    }

    private void fillWindow() {
        var _ = put("first", HALF_WINDOW, TIMEOUT);
        awaitReceived("first");
        var _ = put("second", HALF_WINDOW, TIMEOUT);
        awaitReceived("first", "second");
    }

    private CompletableFuture<CallFailure> put(String key, ByteString value, Duration timeout) {
        CompletableFuture<CallFailure> failure = new CompletableFuture<>();
        node.send(KvServiceGrpc.getPutMethod(), request(key, value), timeout.toNanos(), "", completing(failure));
        return failure;
    }

    private static PutRequest request(String key, ByteString value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .build();
    }

    private static Consumer<UnaryCall.CallResult<WriteResponse>> completing(CompletableFuture<CallFailure> failure) {
        return result -> {
            if (result instanceof UnaryCall.CallResult.Failed<WriteResponse> failed) {
                failure.complete(failed.failure());
            }
        };
    }

    private static void assertUnsent(CompletableFuture<CallFailure> failure, String reason) {
        assertThat(failure)
                .succeedsWithin(PATIENCE)
                .returns(reason, CallFailure::reason)
                .returns(true, CallFailure::nothingApplied);
    }

    private void awaitReceived(String... keys) {
        await().atMost(PATIENCE).until(() -> service.keys.size() >= keys.length);
        assertThat(service.keys).containsExactly(keys);
    }

    /** Responds to a put, and reads from a session, only when the test does so. */
    private static final class SlowService extends KvServiceGrpc.KvServiceImplBase {
        final List<String> keys = new CopyOnWriteArrayList<>();
        final List<StreamObserver<WriteResponse>> puts = new CopyOnWriteArrayList<>();
        volatile ServerCallStreamObserver<SessionAnswers> session;

        @Override
        public void put(PutRequest request, StreamObserver<WriteResponse> response) {
            puts.add(response);
            keys.add(request.getKey().toStringUtf8());
        }

        @Override
        public StreamObserver<SessionRequests> session(StreamObserver<SessionAnswers> answers) {
            session = (ServerCallStreamObserver<SessionAnswers>) answers;
            session.disableAutoRequest();
            session.onNext(SessionAnswers.getDefaultInstance());
            return new StreamObserver<>() {
                @Override
                public void onNext(SessionRequests message) {
                    message.getRequestsList()
                            .forEach(request ->
                                    keys.add(request.getPut().getKey().toStringUtf8()));
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
