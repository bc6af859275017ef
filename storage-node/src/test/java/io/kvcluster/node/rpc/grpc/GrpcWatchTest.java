package io.kvcluster.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.ScriptedWatcher;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GrpcWatchTest {
    private final MemoryBudget memory = TestMemory.ofHeap(100L << 20);

    private static final WatchRequest ALL_KEYS =
            WatchRequest.newBuilder().setPrefix(ByteString.EMPTY).build();
    private static final Outcome.NotApplied SHUTTING_DOWN =
            new Outcome.NotApplied(Reason.SHUTTING_DOWN, true, "stopping");

    private RpcFixture node;
    private ManagedChannel channel;
    private KvServiceGrpc.KvServiceBlockingStub kv;

    @BeforeEach
    void start() throws Exception {
        node = new RpcFixture(RpcFixture.limits(2, memory, Duration.ofSeconds(10)));
        node.watcher.acceptWatches();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", node.grpc.port())
                .flowControlWindow(65_535)
                .usePlaintext()
                .build();
        kv = KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        node.close();
    }

    @Test
    void queuedEventsShareOneMessageAndPrecedeTheError() throws Exception {
        node.watcher.onOpen(sink -> {
            sink.accept(new WatchEvent.Reset("t0"));
            sink.accept(
                    ScriptedWatcher.put(Key.of(new byte[] {'a'}), new Outcome.Version(5, new byte[] {7}, false, 99)));
            sink.accept(new WatchEvent.Synced("t1"));
            sink.accept(new WatchEvent.Delete(Key.of(new byte[] {'a'}), 6));
            sink.accept(new WatchEvent.Progress("t2"));
            sink.fail(new Outcome.NotApplied(Reason.HISTORY_GONE, false, "gone"));
        });
        Iterator<WatchResponse> stream = kv.watch(WatchRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setList(true)
                .setResume("old")
                .build());

        WatchResponse response = stream.next();
        assertThat(response.getEventsCount()).isEqualTo(5);
        assertThat(response.getEvents(0).getReset().getToken()).isEqualTo("t0");
        assertThat(response.getEvents(1).getPut().getKey().toStringUtf8()).isEqualTo("a");
        assertThat(response.getEvents(1).getPut().getValue())
                .isEqualTo(GetResponse.newBuilder()
                        .setValue(ByteString.copyFrom(new byte[] {7}))
                        .setVersion(5)
                        .setExpiresAtMillis(99)
                        .setContext(ByteString.copyFrom(new byte[] {1, 2}))
                        .build());
        assertThat(response.getEvents(2).getSynced().getToken()).isEqualTo("t1");
        assertThat(response.getEvents(3).getDelete().getVersion()).isEqualTo(6);
        assertThat(response.getEvents(4).getProgress().getToken()).isEqualTo("t2");
        assertFails(stream, Status.Code.OUT_OF_RANGE, "HISTORY_GONE");
        KeyWatcher.Query query = node.watcher.next().query;
        assertThat(query.range().isExact() && query.list()).isTrue();
        assertThat(query.resume()).isEqualTo("old");
    }

    @Test
    void omitValuesAlsoEmptiesSiblings() {
        node.watcher.onOpen(sink -> sink.accept(ScriptedWatcher.put(
                Key.of(new byte[] {'a'}),
                new Outcome.Version(5, new byte[] {7}, false),
                new Outcome.Version(4, new byte[] {8}, false))));

        GetResponse value = kv.watch(ALL_KEYS.toBuilder().setOmitValues(true).build())
                .next()
                .getEvents(0)
                .getPut()
                .getValue();

        assertThat(value.getValue().isEmpty()).isTrue();
        assertThat(value.getSiblingsList())
                .containsExactly(
                        io.kvcluster.proto.kv.Sibling.newBuilder().setVersion(5).build(),
                        io.kvcluster.proto.kv.Sibling.newBuilder().setVersion(4).build());
    }

    @Test
    void invalidRequestsAreRefused() {
        Map<WatchRequest.Builder, String> invalid = Map.of(
                WatchRequest.newBuilder(), "INVALID_PARAMETER",
                WatchRequest.newBuilder().setKey(ByteString.EMPTY), "KEY_EMPTY",
                WatchRequest.newBuilder().setPrefix(ByteString.copyFrom(new byte[Limits.KEY_BYTES + 1])),
                        "KEY_TOO_LARGE");
        invalid.forEach((request, reason) -> {
            assertFails(kv.watch(request.build()), Status.Code.INVALID_ARGUMENT, reason);
            await().until(() -> node.grpc.inFlightRequests() == 0);
        });
    }

    @Test
    void openWatchesHoldNoAdmissionSlotAndEndWithTheConnection() throws Exception {
        List<ScriptedWatcher.Opened> watches = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            assertThat(kv.watch(ALL_KEYS).next().getEvents(0).hasSynced()).isTrue();
            watches.add(node.watcher.next());
        }
        assertThat(node.grpc.inFlightRequests()).isZero();

        channel.shutdownNow();
        for (ScriptedWatcher.Opened watch : watches) {
            watch.awaitCancel();
        }
        assertThat(node.grpc.inFlightRequests()).isZero();
    }

    @Test
    void aSlowClientPausesItsWatchAndLosesNothing() throws Exception {
        Iterator<WatchResponse> stream = kv.watch(ALL_KEYS);
        ScriptedWatcher.Opened watch = node.watcher.next();
        for (int i = 0; i < 200; i++) {
            watch.sink.accept(ScriptedWatcher.put("k" + i, new byte[10_000]));
        }
        assertThat(watch.sink.isReady()).isFalse();

        List<String> keys = new ArrayList<>();
        while (keys.size() < 200) {
            stream.next().getEventsList().stream()
                    .filter(event -> event.hasPut())
                    .forEach(event -> keys.add(event.getPut().getKey().toStringUtf8()));
        }
        watch.awaitResume();
        assertThat(keys)
                .isEqualTo(IntStream.range(0, 200).mapToObj(i -> "k" + i).toList());
    }

    @Test
    void anEventThatExceedsTheResponseMemoryEndsTheWatch() throws Exception {
        Iterator<WatchResponse> stream = kv.watch(ALL_KEYS);
        ScriptedWatcher.Opened watch = node.watcher.next();
        assertThat(stream.next().getEvents(0).hasSynced()).isTrue();

        // The events of other watches. Alone, an event may have any size.
        memory.account(MemoryUse.WATCH_EVENTS).charge(2 << 20);
        watch.sink.accept(ScriptedWatcher.put("large", new byte[RpcLimits.BODY_BYTES]));
        watch.sink.accept(new WatchEvent.Progress("skips the put"));

        assertFails(stream, Status.Code.RESOURCE_EXHAUSTED, "OVERLOADED");
        watch.awaitCancel();
    }

    @Test
    void aClientThatStoppedReadingDoesNotUseUpTheGracePeriod() throws Exception {
        Iterator<WatchResponse> _ = kv.withDeadlineAfter(1, TimeUnit.HOURS).watch(ALL_KEYS);
        ScriptedWatcher.Opened watch = node.watcher.next();
        watch.sink.accept(ScriptedWatcher.put("a", new byte[1 << 20]));
        watch.sink.accept(ScriptedWatcher.put("b", new byte[1 << 20]));
        watch.sink.fail(SHUTTING_DOWN);

        assertThat(node.grpc.stop(Duration.ofSeconds(30))).as("drained").isTrue();
    }

    private static void assertFails(Iterator<WatchResponse> stream, Status.Code code, String reason) {
        assertThatThrownBy(stream::next).isInstanceOfSatisfying(StatusRuntimeException.class, error -> {
            assertThat(error.getStatus().getCode()).isEqualTo(code);
            assertThat(Objects.requireNonNull(StatusProto.fromThrowable(error))
                            .getDetails(0)
                            .getValue()
                            .toStringUtf8())
                    .contains(reason);
        });
    }
}
