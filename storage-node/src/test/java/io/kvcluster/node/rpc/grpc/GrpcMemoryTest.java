package io.kvcluster.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.MapHandler;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.rpc.ScriptedWatcher;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.kv.TxnDelete;
import io.kvcluster.proto.kv.TxnGet;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import io.kvcluster.proto.kv.WriteResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how gRPC requests get and return their memory. */
class GrpcMemoryTest {
    private final MemoryBudget memory = TestMemory.ofHeap(197L << 20);
    private final MemoryAccount large = memory.account(MemoryUse.LARGE_REQUESTS);
    private final RpcFixture node = new RpcFixture(RpcFixture.limits(4_096, memory, Duration.ofMinutes(10)));
    private final ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", node.grpc.port())
            .flowControlWindow(65_535)
            .usePlaintext()
            .build();
    private final KvServiceGrpc.KvServiceBlockingStub kv =
            KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.MINUTES);

    GrpcMemoryTest() throws Exception {}

    @AfterEach
    void allMemoryIsReturned() throws Exception {
        try (node) {
            channel.shutdownNow();
            for (MemoryUse use : MemoryUse.values()) {
                await().pollDelay(Duration.ZERO)
                        .untilAsserted(() -> assertThat(memory.account(use).used())
                                .as(use.name())
                                .isZero());
            }
        }
    }

    private static PutRequest put(int bytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + bytes))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    void aLargeRequestWithoutMemoryIsRefusedWhileSmallOnesPass(String compression) {
        large.charge(large.max());

        assertThatThrownBy(() -> kv.withCompression(compression).put(put(1 << 20)))
                .hasMessageContaining("try again later");
        assertThat(node.store.receivedCommands).isEmpty();
        assertThat(kv.withCompression(compression).put(put(1_000)).getVersion()).isPositive();

        large.release(large.max());
        assertThat(kv.withCompression(compression).put(put(1 << 20)).getVersion())
                .isPositive();
    }

    @Test
    void aSessionWaitsForMemoryWithoutBufferingItsMessages() {
        List<SessionAnswer> answers = new CopyOnWriteArrayList<>();
        ClientCall<SessionRequests, SessionAnswers> session =
                channel.newCall(KvServiceGrpc.getSessionMethod(), CallOptions.DEFAULT);
        session.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(SessionAnswers message) {
                        answers.addAll(message.getAnswersList());
                    }
                },
                new Metadata());
        session.request(Integer.MAX_VALUE);
        large.charge(large.max());
        int[] sizes = {1 << 20, 0, 65_500, 65_520, 65_536, 10, 40_000, 40_000, 1 << 20, 70_000};
        for (int size : sizes) {
            session.sendMessage(SessionRequests.newBuilder()
                    .addRequests(SessionRequest.newBuilder().setPut(put(size)))
                    .build());
        }
        await().until(() -> large.queue().size() == 1);
        assertThat(memory.account(MemoryUse.CONNECTIONS).used()).isLessThan(128 << 10);

        large.release(large.max());

        await().until(() -> answers.size() == sizes.length);
        assertThat(answers).allMatch(SessionAnswer::hasWritten);
    }

    @Test
    void theResultsOfATransactionCountAsResponseMemoryAlthoughTheyEncodeToFewBytes() {
        List<SessionAnswer> answers = new CopyOnWriteArrayList<>();
        ClientCall<SessionRequests, SessionAnswers> session =
                channel.newCall(KvServiceGrpc.getSessionMethod(), CallOptions.DEFAULT);
        session.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(SessionAnswers message) {
                        answers.addAll(message.getAnswersList());
                    }
                },
                new Metadata());
        session.request(Integer.MAX_VALUE);
        MemoryAccount responses = memory.account(MemoryUse.RESPONSES);
        responses.charge(responses.max());

        for (int gets : new int[] {0, 100}) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            txn.addOperationsBuilder().setKey(ByteString.copyFromUtf8("k")).setDelete(TxnDelete.getDefaultInstance());
            for (int i = 0; i < gets; i++) {
                txn.addOperationsBuilder().setKey(ByteString.copyFromUtf8("k")).setGet(TxnGet.getDefaultInstance());
            }
            session.sendMessage(SessionRequests.newBuilder()
                    .addRequests(SessionRequest.newBuilder().setTxn(txn))
                    .build());
        }
        await().until(() -> answers.size() == 2);
        responses.release(responses.max());

        assertThat(answers.getFirst().hasTxn()).isTrue();
        assertThat(answers.getLast().getFailure())
                .extracting(failure -> failure.getReason().name(), failure -> failure.getNotApplied())
                .containsExactly("OVERLOADED", false);
    }

    @Test
    void aSessionWithTooManyPendingRequestsStopsItsClient() {
        List<Consumer<Outcome>> running = new CopyOnWriteArrayList<>();
        node.store.handleWith((_, done) -> running.add(done));
        ClientCall<SessionRequests, SessionAnswers> session =
                channel.newCall(KvServiceGrpc.getSessionMethod(), CallOptions.DEFAULT);
        session.start(new ClientCall.Listener<>() {}, new Metadata());
        session.request(Integer.MAX_VALUE);
        SessionRequests message = SessionRequests.newBuilder()
                .addAllRequests(Collections.nCopies(
                        16, SessionRequest.newBuilder().setPut(put(1_000)).build()))
                .build();
        for (int i = 0; i < 200; i++) {
            session.sendMessage(message);
        }
        await().until(() -> running.size() == ClientSession.MAX_PENDING_REQUESTS);
        node.store.reset();

        // Each round trip would let the session send another window.
        for (int i = 0; i < 20; i++) {
            assertThat(kv.put(put(1)).getVersion()).isPositive();
        }

        assertThat(memory.account(MemoryUse.CONNECTIONS).used()).isLessThan(256 << 10);
        running.forEach(done -> done.accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO)));
        await().until(() -> node.store.receivedCommands.size() + running.size() == 20 + 200 * 16);
    }

    @Test
    void aCancelledWriteKeepsItsMemoryUntilItEnds() {
        CompletableFuture<Consumer<Outcome>> running = new CompletableFuture<>();
        node.store.handleWith((_, done) -> running.complete(done));
        ListenableFuture<WriteResponse> call =
                KvServiceGrpc.newFutureStub(channel).put(put(1 << 20));
        await().until(running::isDone);

        call.cancel(true);
        await().until(() -> node.grpc.inFlightRequests() == 0);

        assertThat(large.used()).isGreaterThan(2 << 20);
        running.join().accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO));
    }

    @Test
    @Tag("tier2")
    void aRequestThatNeverEndsGivesWayToWaitingOnes() {
        ClientCall<PutRequest, WriteResponse> stalled = channel.newCall(
                KvServiceGrpc.getPutMethod().toBuilder()
                        .setType(MethodDescriptor.MethodType.CLIENT_STREAMING)
                        .build(),
                CallOptions.DEFAULT);
        stalled.start(new ClientCall.Listener<>() {}, new Metadata());
        stalled.sendMessage(put(7 << 20));
        await().until(() -> large.used() > large.max());

        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> kv.put(put(1 << 20)).getVersion() > 0);
    }

    @Test
    void aMessageOfManyUnknownFieldsIsNotDecoded() {
        UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
        IntStream.range(100, 50_000).forEach(number -> fields.mergeVarintField(number, 0));

        assertThatThrownBy(() -> kv.put(
                        put(1).toBuilder().setUnknownFields(fields.build()).build()))
                .hasMessageContaining("too many fields");
    }

    @Test
    @Tag("tier2")
    void aStalledWatchIsResetAloneWhileItsConnectionStaysInUse() {
        node.watcher.onOpen(sink ->
                IntStream.range(0, 8).forEach(i -> sink.accept(ScriptedWatcher.put("k" + i, new byte[1 << 20]))));
        CompletableFuture<Consumer<Outcome>> running = new CompletableFuture<>();
        node.store.handleWith((_, done) -> running.complete(done));
        ListenableFuture<WriteResponse> write =
                KvServiceGrpc.newFutureStub(channel).put(put(1));
        await().until(running::isDone);
        node.store.reset();
        CompletableFuture<Status> ended = new CompletableFuture<>();
        ClientCall<WatchRequest, WatchResponse> watch =
                channel.newCall(KvServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
        watch.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(status);
                    }
                },
                new Metadata());
        watch.sendMessage(WatchRequest.newBuilder().setPrefix(ByteString.EMPTY).build());
        watch.halfClose();
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> memory.account(MemoryUse.WATCH_EVENTS).used() > 0);

        await().until(() -> kv.put(put(2)).getVersion() > 0
                && memory.account(MemoryUse.WATCH_EVENTS).used() == 0);

        watch.request(1);
        assertThat(ended.orTimeout(1, TimeUnit.MINUTES).join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        running.join().accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO));
        assertThat(write).succeedsWithin(Duration.ofMinutes(1));
    }
}
