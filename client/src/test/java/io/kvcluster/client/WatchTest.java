package io.kvcluster.client;

import static io.kvcluster.client.FakeWatches.delete;
import static io.kvcluster.client.FakeWatches.progress;
import static io.kvcluster.client.FakeWatches.put;
import static io.kvcluster.client.FakeWatches.reset;
import static io.kvcluster.client.FakeWatches.synced;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.WatchRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class WatchTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final WatchOptions OPTIONS = WatchOptions.prefix(KEY);

    private final FakeCluster cluster = FakeCluster.inProcess(3);
    private final FakeWatches server = cluster.watches();
    private final AtomicLong skippedNanos = new AtomicLong();
    private final KvClient client = KvClient.connect(
            KvClientConfig.of(cluster.seed(0)), cluster::connect, () -> System.nanoTime() + skippedNanos.get());

    @BeforeEach
    void connect() {
        assertThat(client.awaitConnected(Duration.ofSeconds(30))).isTrue();
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void sendsTheOptionsAndConvertsEachKnownEvent() throws InterruptedException {
        server.then(call -> call.send(
                reset("r"),
                put("k", GetResponse.newBuilder().setValue(KEY).setVersion(7).setExpiresAtMillis(9000)),
                io.kvcluster.proto.kv.WatchEvent.getDefaultInstance(),
                delete("k", 8),
                synced("s"),
                progress("p")));

        Watch watch =
                client.watch(WatchOptions.key(KEY).withList().resuming("old").withoutValues());

        assertThat(server.calls().getFirst().request)
                .isEqualTo(WatchRequest.newBuilder()
                        .setKey(KEY)
                        .setList(true)
                        .setResume("old")
                        .setOmitValues(true)
                        .build());
        assertThat(watch.next()).isEqualTo(new WatchEvent.Reset("r"));
        assertThat(watch.next()).isInstanceOfSatisfying(WatchEvent.Put.class, put -> {
            assertThat(put.value()).isEqualTo(KEY);
            assertThat(put.version()).isEqualTo(7);
            assertThat(put.expiresAt()).contains(Instant.ofEpochSecond(9));
        });
        assertThat(watch.next()).isEqualTo(new WatchEvent.Delete(KEY, 8));
        assertThat(watch.next()).isEqualTo(new WatchEvent.Synced("s"));
        assertThat(watch.next()).isEqualTo(new WatchEvent.Progress("p"));
        assertThat(watch.next(Duration.ofMillis(1))).isEmpty();
    }

    @Test
    void anEmptyPrefixIsSentAsAPrefixAndAnEmptyKeyIsRejected() {
        client.watch(WatchOptions.prefix(ByteString.EMPTY)).close();
        assertThat(server.calls().getFirst().request.hasPrefix()).isTrue();
        assertThatThrownBy(() -> WatchOptions.key(ByteString.EMPTY))
                .hasMessage("key has 0 bytes, but must have 1 to 4096");
    }

    @Test
    void tokenCoversOnlyDeliveredEvents() throws InterruptedException {
        server.then(call -> call.send(put("k", "1", 1), progress("a"), put("k", "2", 2), progress("b")));
        Watch watch = client.watch(OPTIONS.resuming("old"));

        List<String> tokens = new ArrayList<>(List.of(watch.token()));
        for (int i = 0; i < 4; i++) {
            watch.next();
            tokens.add(watch.token());
        }

        assertThat(tokens).containsExactly("old", "old", "a", "a", "b");
    }

    static Stream<Consumer<FakeWatches.Call>> retryableEnds() {
        return Stream.of(
                call -> call.fail(Status.Code.UNAVAILABLE, Reason.SHUTTING_DOWN),
                call -> call.fail(Status.Code.UNAVAILABLE, Reason.NOT_ENOUGH_REPLICAS),
                call -> call.fail(Status.Code.RESOURCE_EXHAUSTED, Reason.OVERLOADED),
                call -> call.fail(Status.INTERNAL),
                FakeWatches.Call::complete);
    }

    @ParameterizedTest
    @MethodSource("retryableEnds")
    void resumesOnAnotherNodeWithTheLatestToken(Consumer<FakeWatches.Call> end) throws InterruptedException {
        server.then(call -> end.accept(call.send(synced("a")).send(progress("b"), delete("k", 1))));
        Watch watch = client.watch(OPTIONS.withList());
        List<WatchException> notices = new ArrayList<>();
        watch.onReconnect(notices::add);

        assertThat(List.of(watch.next(), watch.next(), watch.next(), watch.next()))
                .containsExactly(
                        new WatchEvent.Synced("a"),
                        new WatchEvent.Progress("b"),
                        new WatchEvent.Delete(KEY, 1),
                        new WatchEvent.Synced("synced"));

        FakeWatches.Call first = server.calls().getFirst();
        FakeWatches.Call second = server.calls().getLast();
        assertThat(second.request)
                .isEqualTo(first.request.toBuilder().setResume("b").build());
        assertThat(second.node).isNotSameAs(first.node);
        assertThat(notices).hasSize(1);
    }

    @Test
    void leavesANodeAfter25SecondsOfSilence() throws InterruptedException {
        Watch watch = client.watch(OPTIONS);
        FakeWatches.Call first = server.calls().getFirst();
        watch.next();
        for (int i = 0; i < 3; i++) {
            skip(15);
            assertThat(watch.next(Duration.ZERO)).isEmpty();
            first.send(progress("alive"));
            assertThat(watch.next()).isEqualTo(new WatchEvent.Progress("alive"));
        }

        skip(25);

        assertThat(watch.next(Duration.ofSeconds(10))).contains(new WatchEvent.Synced("synced"));
        assertThat(server.calls()).hasSize(2);
        assertThat(server.calls().getLast().node).isNotSameAs(first.node);
        assertThat(server.calls().getLast().request.getResume()).isEqualTo("alive");
        await().until(first::isCancelled);
    }

    @Test
    void aSlowCallerIsNotMistakenForASilentNode() throws InterruptedException {
        server.then(call -> call.send(synced("a")).send(progress("b")));
        Watch watch = client.watch(OPTIONS);
        watch.next();

        skip(3600);

        assertThat(watch.next()).isEqualTo(new WatchEvent.Progress("b"));
        assertThat(watch.next(Duration.ZERO)).isEmpty();
        assertThat(server.calls()).singleElement().matches(call -> !call.isCancelled());
    }

    @Test
    void backsOffAndOutlastsAnOutageOfAllNodes() throws InterruptedException {
        AtomicLong now = new AtomicLong();
        try (KvClient frozen = KvClient.connect(KvClientConfig.of(cluster.seed(0)), cluster::connect, now::get)) {
            Watch watch = frozen.watch(OPTIONS);
            watch.next();
            server.always(call -> call.fail(Status.Code.UNAVAILABLE, Reason.NOT_ENOUGH_REPLICAS));
            server.calls().getFirst().fail(Status.UNAVAILABLE);

            for (int millis = 0; millis < 60_000; millis += 10) {
                now.addAndGet(TimeUnit.MILLISECONDS.toNanos(10));
                assertThat(watch.next(Duration.ZERO)).isEmpty();
            }

            // The delay reaches 1 to 2 s after seven attempts.
            assertThat(server.calls()).hasSizeBetween(25, 70);
            server.always(call -> call.send(synced("back")));
            await().until(() -> {
                now.addAndGet(TimeUnit.SECONDS.toNanos(1));
                return watch.next(Duration.ZERO).isPresent();
            });
            assertThat(watch.token()).isEqualTo("back");
        }
    }

    @Test
    void spreadsWatchesEvenly() {
        List<Watch> watches =
                Stream.generate(() -> client.watch(OPTIONS)).limit(9).toList();
        assertThat(server.calls().stream()
                        .collect(Collectors.groupingBy(call -> call.node, Collectors.counting()))
                        .values())
                .containsExactly(3L, 3L, 3L);

        Optional<Address> freed = watches.getLast().address();
        watches.getLast().close();
        assertThat(client.watch(OPTIONS).address()).isEqualTo(freed);
    }

    @Test
    void leavesAnAddressThatNoMemberHasAnyMore() throws InterruptedException {
        Watch watch = Stream.generate(() -> client.watch(OPTIONS))
                .limit(3)
                .filter(open -> open.address().orElseThrow().equals(cluster.seed(2)))
                .findFirst()
                .orElseThrow();
        FakeWatches.Call before = server.calls().getLast();
        watch.next();

        cluster.relocate(2, "elsewhere");
        // A node's report of its own address is ignored, so the refresh may have to be repeated.
        await().until(() -> {
            client.onRingEpoch(cluster.ring().epoch() + 1);
            return client.addresses().containsValue(cluster.seed(2));
        });

        assertThat(watch.next(Duration.ofSeconds(20))).contains(new WatchEvent.Synced("synced"));
        assertThat(watch.address().orElseThrow()).isIn(cluster.seed(0), cluster.seed(1));
        await().until(before::isCancelled);
    }

    @Test
    void worksThroughTheSeedIfNoMemberAddressIsReachable() throws InterruptedException {
        Address seed = new Address("forwarded", 1);
        try (KvClient outside = KvClient.connect(
                KvClientConfig.of(seed),
                address -> cluster.connect(address.equals(seed) ? cluster.seed(0) : new Address("unreachable", 1)))) {
            assertThat(outside.awaitRing(Duration.ofSeconds(30))).isPresent();
            server.then(call -> call.send(synced("a")).fail(Status.Code.UNAVAILABLE, Reason.SHUTTING_DOWN));
            Watch watch = outside.watch(OPTIONS);

            assertThat(watch.next()).isEqualTo(new WatchEvent.Synced("a"));
            assertThat(watch.next()).isEqualTo(new WatchEvent.Synced("synced"));
            assertThat(watch.address()).contains(seed);
        }
    }

    @Test
    void permanentErrorsAreTypedAndNotRetried() throws InterruptedException {
        server.then(call -> call.fail(Status.Code.INVALID_ARGUMENT, Reason.INVALID_PARAMETER))
                .then(call -> call.fail(Status.Code.UNIMPLEMENTED, Reason.NOT_BUILT))
                .then(call -> call.send(synced("a")).fail(Status.Code.OUT_OF_RANGE, Reason.HISTORY_GONE));

        assertThatThrownBy(() -> client.watch(OPTIONS)).isInstanceOf(WatchException.InvalidParameter.class);
        assertThatThrownBy(() -> client.watch(OPTIONS)).isInstanceOf(WatchException.Unsupported.class);
        Watch watch = client.watch(OPTIONS);
        assertThat(watch.next()).isEqualTo(new WatchEvent.Synced("a"));
        assertThatThrownBy(watch::next).isInstanceOf(WatchException.HistoryGone.class);
        assertThatThrownBy(watch::next).isInstanceOf(WatchException.HistoryGone.class);
        assertThat(watch.token()).isEqualTo("a");
        assertThat(server.calls()).hasSize(3);
    }

    @Test
    void openingSkipsARefusingAndAPausedNode() throws InterruptedException {
        server.then(call -> call.fail(Status.Code.RESOURCE_EXHAUSTED, Reason.OVERLOADED))
                .then(_ -> skip(20));
        Watch watch = client.watch(OPTIONS.within(Duration.ofSeconds(40)));
        assertThat(watch.next()).isEqualTo(new WatchEvent.Synced("synced"));
        assertThat(server.calls()).extracting(call -> call.node).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void openingTimesOutIfTheClusterIsUnreachableOrSilent() {
        WatchOptions brief = OPTIONS.within(Duration.ofMillis(200));
        try (KvClient lost = cluster.client(new Address("unreachable", 1))) {
            assertThatThrownBy(() -> lost.watch(brief))
                    .isInstanceOfSatisfying(
                            WatchException.Failed.class,
                            e -> assertThat(e.reason()).isEqualTo("NODE_UNREACHABLE"));
        }
        server.always(_ -> {});
        assertThatThrownBy(() -> client.watch(brief))
                .isInstanceOfSatisfying(
                        WatchException.Failed.class,
                        e -> assertThat(e.retryable()).isTrue());
        await().until(() -> server.calls().stream().allMatch(FakeWatches.Call::isCancelled));
    }

    @Test
    void closingTheClientWakesAWaitingCaller() throws InterruptedException {
        Watch watch = client.watch(OPTIONS);
        watch.next();
        FutureTask<WatchEvent> waiting = new FutureTask<>(watch::next);
        Thread caller = Thread.ofPlatform().start(waiting);
        await().until(() -> caller.getState() == Thread.State.TIMED_WAITING);

        client.close();

        assertThatThrownBy(waiting::get).hasCauseInstanceOf(WatchException.Closed.class);
        assertThatThrownBy(() -> client.watch(OPTIONS)).isInstanceOf(WatchException.Closed.class);
        await().until(server.calls().getFirst()::isCancelled);
    }

    @Test
    void anInterruptLeavesTheWatchOpen() throws InterruptedException {
        Watch watch = client.watch(OPTIONS);
        Thread.currentThread().interrupt();
        assertThatThrownBy(watch::next).isInstanceOf(InterruptedException.class);
        assertThat(watch.next()).isEqualTo(new WatchEvent.Synced("synced"));
    }

    private void skip(int seconds) {
        skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }
}
