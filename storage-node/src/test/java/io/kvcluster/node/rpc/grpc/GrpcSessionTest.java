package io.kvcluster.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.MapHandler;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests sessions, which multiplex operations over one call. Each operation gets one response, matched by ID, in any
 * order.
 */
class GrpcSessionTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private RpcFixture node;
    private ManagedChannel channel;
    private final Map<Long, SessionAnswer> answers = new ConcurrentHashMap<>();
    private final CompletableFuture<Status> ended = new CompletableFuture<>();
    private volatile boolean closing;
    private StreamObserver<SessionRequests> session;

    @BeforeEach
    void start() throws Exception {
        node = new RpcFixture(RpcFixture.limits(4_096, Duration.ofSeconds(5)));
        channel = NettyChannelBuilder.forAddress("127.0.0.1", node.grpc.port())
                .usePlaintext()
                .build();
        session = KvServiceGrpc.newStub(channel).session(new StreamObserver<>() {
            @Override
            public void onNext(SessionAnswers message) {
                closing |= message.getClosing();
                message.getAnswersList()
                        .forEach(answer -> answers.merge(answer.getId(), answer, (_, _) -> {
                            throw new IllegalStateException("answered twice: " + answer.getId());
                        }));
            }

            @Override
            public void onError(Throwable error) {
                ended.complete(Status.fromThrowable(error));
            }

            @Override
            public void onCompleted() {
                ended.complete(Status.OK);
            }
        });
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        node.close();
    }

    /** Uses a long timeout, because test machines can be busy. */
    private static ConditionFactory awaitUpToAMinute() {
        return await().atMost(Duration.ofSeconds(60));
    }

    private static SessionRequest put(long id, String value) {
        return SessionRequest.newBuilder()
                .setId(id)
                .setPut(PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)))
                .build();
    }

    private static SessionRequest get(long id) {
        return SessionRequest.newBuilder()
                .setId(id)
                .setGet(GetRequest.newBuilder().setKey(KEY))
                .build();
    }

    private void send(SessionRequest... requests) {
        session.onNext(SessionRequests.newBuilder()
                .addAllRequests(java.util.List.of(requests))
                .build());
    }

    private SessionAnswer awaitResponse(long id) {
        awaitUpToAMinute().until(() -> answers.containsKey(id));
        return answers.get(id);
    }

    @Test
    void operationsOfOneMessageAreAnsweredByTheirIds() {
        send(put(7, "v"), get(8));
        send(
                SessionRequest.newBuilder()
                        .setId(9)
                        .setDelete(DeleteRequest.newBuilder().setKey(KEY))
                        .build(),
                get(10));
        assertThat(awaitResponse(7).getWritten().getServedBy().getNode()).isEqualTo("demo-0");
        assertThat(awaitResponse(8).getGot().getValue().toStringUtf8()).isEqualTo("v");
        assertThat(awaitResponse(9).hasWritten()).isTrue();
        assertThat(awaitResponse(10).getFailure().getReason()).isEqualTo(Reason.NOT_FOUND);
        assertThat(awaitResponse(10).getFailure().getContext()).isNotEmpty();
    }

    @Test
    void anInvalidRequestIsRefusedAsNotAppliedWithoutAffectingOthers() {
        send(
                SessionRequest.newBuilder().setId(1).build(),
                put(2, "v"),
                SessionRequest.newBuilder()
                        .setId(3)
                        .setGet(GetRequest.getDefaultInstance())
                        .build());
        assertThat(awaitResponse(1).getFailure().getReason()).isEqualTo(Reason.INVALID_OPERATION);
        assertThat(awaitResponse(1).getFailure().getNotApplied()).isTrue();
        assertThat(awaitResponse(1).getFailure().getRetryable()).isFalse();
        assertThat(awaitResponse(2).hasWritten()).isTrue();
        assertThat(awaitResponse(3).getFailure().getReason()).isEqualTo(Reason.KEY_EMPTY);
    }

    @Test
    void anUnknownOutcomeIsRetryableForReadsButNotForWrites() {
        node.store.respondWith(new Outcome.Unknown(io.kvcluster.node.command.Reason.TIMEOUT, "too late"));
        send(put(1, "v"), get(2));
        assertThat(awaitResponse(1).getFailure().getNotApplied()).isFalse();
        assertThat(awaitResponse(1).getFailure().getRetryable()).isFalse();
        assertThat(awaitResponse(2).getFailure().getRetryable()).isTrue();
    }

    @Test
    void theRequestTimeoutBecomesTheCommandDeadline() {
        send(put(1, "v").toBuilder().setDeadlineMillis(1_000).build());
        awaitResponse(1);
        long left = node.store.receivedCommands.remove().request().deadlineNanos() - System.nanoTime();
        assertThat(Duration.ofNanos(left)).isLessThan(Duration.ofMillis(1_000));
    }

    @Test
    void readingPausesAtThePendingRequestLimit() {
        Queue<Consumer<Outcome>> held = new ConcurrentLinkedQueue<>();
        node.store.handleWith((_, done) -> held.add(done));
        int messages = 3 * ClientSession.MAX_PENDING_REQUESTS / 256;
        for (int m = 0; m < messages; m++) {
            SessionRequests.Builder message = SessionRequests.newBuilder();
            for (int i = 1; i <= 256; i++) {
                message.addRequests(get(m * 256L + i));
            }
            session.onNext(message.build());
        }
        awaitUpToAMinute().until(() -> held.size() == ClientSession.MAX_PENDING_REQUESTS);
        assertThat(node.grpc.inFlightRequests())
                .as("the pending requests plus the session itself")
                .isEqualTo(ClientSession.MAX_PENDING_REQUESTS + 1);
        awaitUpToAMinute()
                .during(Duration.ofMillis(200))
                .until(() -> held.size() == ClientSession.MAX_PENDING_REQUESTS);
        Outcome read = new Outcome.NotApplied(io.kvcluster.node.command.Reason.CANNOT_SAY, true, "x");
        awaitUpToAMinute().until(() -> {
            for (Consumer<Outcome> done = held.poll(); done != null; done = held.poll()) {
                done.accept(read);
            }
            return answers.size() == messages * 256;
        });
    }

    @Test
    void shutdownCompletesPendingRequestsBeforeClosingTheCall() throws Exception {
        Queue<Consumer<Outcome>> held = new ConcurrentLinkedQueue<>();
        node.store.handleWith((_, done) -> held.add(done));
        send(put(1, "v"));
        awaitUpToAMinute().until(() -> held.size() == 1);
        CompletableFuture<Boolean> stopped = CompletableFuture.supplyAsync(() -> {
            try {
                return node.grpc.stop(Duration.ofSeconds(20));
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
        });
        awaitUpToAMinute().until(() -> closing);
        send(put(2, "w"));
        awaitUpToAMinute().until(() -> held.size() == 2);
        session.onCompleted();
        assertThat(ended).isNotDone();
        held.forEach(done -> done.accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO)));
        assertThat(ended.get(20, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.OK);
        assertThat(awaitResponse(1).hasWritten()).isTrue();
        assertThat(awaitResponse(2).hasWritten()).isTrue();
        assertThat(stopped.get(20, TimeUnit.SECONDS)).as("drained").isTrue();
    }

    @Test
    void anOperationIsReleasedAfterItsClientCancels() {
        Queue<Consumer<Outcome>> held = new ConcurrentLinkedQueue<>();
        node.store.handleWith((Command _, Consumer<Outcome> done) -> held.add(done));
        send(put(1, "v"));
        awaitUpToAMinute().until(() -> held.size() == 1);
        session.onError(Status.CANCELLED.asRuntimeException());
        held.remove().accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO));
        awaitUpToAMinute().until(() -> node.grpc.inFlightRequests() == 0);
    }
}
