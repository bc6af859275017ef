package io.kvcluster.e2e.drain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.result.Timing;
import io.kvcluster.node.command.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Graceful shutdown must neither fail an operation nor apply it twice, at whatever stage the operation is. */
@Tag("lengthy")
final class DrainTest {
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(60));
    private static final int VALUE_BYTES = 16 * 1024;
    private static final String KEY = "k";
    private static final Duration GRACE = Duration.ofSeconds(60);

    /** Whether operations use unary calls or a session stream. */
    enum Transport {
        CALLS,
        SESSION
    }

    /** The stage of the write when the shutdown starts. */
    enum WriteStage {
        ON_ITS_WAY,
        IN_THE_NODE,
        ANSWER_ON_ITS_WAY,
        /** The client has not received the shutdown notice yet. */
        NOT_SENT_YET,
        /** The client has seen its session close, but has not received the GOAWAY. */
        SENT_AFTER_THE_SESSION
    }

    private final Map<Key, AtomicInteger> applied = new ConcurrentHashMap<>();
    private StoppingNode first;
    private StoppingNode second;
    private HoldingProxy link;
    private CompletableFuture<Boolean> stopped = CompletableFuture.completedFuture(true);

    @BeforeEach
    void start() throws IOException {
        first = new StoppingNode("first", applied);
        second = new StoppingNode("second", applied);
        link = new HoldingProxy(first.port());
    }

    @AfterEach
    void stop() throws Exception {
        link.close();
        first.close();
        second.close();
    }

    /** Uses a generous timeout, because test machines may be overloaded. */
    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(2));
    }

    /** Returns a client that uses the first node for as long as that node serves. */
    private KvClient client(Transport travel, int port) {
        KvClientConfig config = KvClientConfig.of(
                Address.parse("127.0.0.1:" + port, port), Address.parse("127.0.0.1:" + second.port(), second.port()));
        return KvClient.connect(travel == Transport.SESSION ? config : config.withoutSessions());
    }

    private void settle(KvClient client, Transport travel) {
        ByteString warm = ByteString.copyFromUtf8("warm");
        patiently()
                .until(() -> client.put(warm, warm, QUORUM) instanceof WriteOutcome.Applied(var _, var _, var servedBy)
                        && servedBy.node().equals("first")
                        && first.requests() == (travel == Transport.SESSION ? 1 : 0));
    }

    private static CompletableFuture<WriteOutcome> put(KvClient client) {
        return client.putAsync(ByteString.copyFromUtf8(KEY), ByteString.copyFrom(new byte[VALUE_BYTES]), QUORUM);
    }

    @ParameterizedTest
    @CsvSource({
        "CALLS, ON_ITS_WAY", "CALLS, IN_THE_NODE", "CALLS, ANSWER_ON_ITS_WAY", "CALLS, NOT_SENT_YET",
        "SESSION, ON_ITS_WAY", "SESSION, IN_THE_NODE", "SESSION, ANSWER_ON_ITS_WAY", "SESSION, NOT_SENT_YET",
        "SESSION, SENT_AFTER_THE_SESSION"
    })
    void appliesAWriteOnceAtEveryStageOfShutdown(Transport travel, WriteStage point) throws Exception {
        try (KvClient client = client(travel, link.port())) {
            settle(client, travel);
            CompletableFuture<WriteOutcome> written = switch (point) {
                case ON_ITS_WAY -> {
                    link.holdUpstream();
                    var put = put(client);
                    patiently().until(() -> link.heldUpstreamBytes() >= VALUE_BYTES);
                    stopFirst();
                    yield put;
                }
                case IN_THE_NODE -> {
                    first.holdResponses();
                    var put = put(client);
                    patiently().until(() -> first.heldResponseCount() > 0);
                    stopFirst();
                    first.releaseResponses();
                    yield put;
                }
                case ANSWER_ON_ITS_WAY -> {
                    link.holdDownstream();
                    var put = put(client);
                    patiently().until(() -> applied.containsKey(Key.of(KEY)));
                    stopFirst();
                    yield put;
                }
                case NOT_SENT_YET -> {
                    link.holdDownstream();
                    link.holdUpstream();
                    stopFirst();
                    var put = put(client);
                    patiently().until(() -> link.heldUpstreamBytes() >= VALUE_BYTES);
                    yield put;
                }
                case SENT_AFTER_THE_SESSION -> {
                    link.holdGoAway();
                    stopped = first.stop(GRACE);
                    patiently().until(() -> link.isGoAwayHeld() && first.requests() == 0);
                    yield put(client);
                }
            };
            link.release();
            assertThat(written.get(60, TimeUnit.SECONDS)).isInstanceOf(WriteOutcome.Applied.class);
            assertThat(stopped.get(60, TimeUnit.SECONDS))
                    .as("graceful shutdown completed in time")
                    .isTrue();
        }
        assertThat(applied.get(Key.of(KEY))).hasValue(1);
    }

    /**
     * Starts the shutdown and checks that the connection stays open until the client has been notified. Otherwise later
     * requests would have an unknown outcome.
     */
    private void stopFirst() {
        stopped = first.stop(GRACE);
        await().during(Duration.ofMillis(300))
                .atMost(Duration.ofSeconds(60))
                .failFast("the node closed the connection under its client", link::isServerClosed)
                .until(() -> !link.isServerClosed());
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void noWriteFailsDuringRepeatedGracefulRestarts(Transport travel) throws Exception {
        int writers = 16;
        int rounds = 6;
        AtomicBoolean over = new AtomicBoolean();
        List<CompletableFuture<Integer>> written = new ArrayList<>();
        AtomicInteger byFirst = new AtomicInteger();
        try (KvClient client = client(travel, first.port())) {
            settle(client, travel);
            for (int w = 0; w < writers; w++) {
                String prefix = "writer-" + w + "-";
                written.add(CompletableFuture.supplyAsync(
                        () -> write(client, prefix, over, byFirst), task -> Thread.startVirtualThread(task)));
            }
            for (int round = 0; round < rounds; round++) {
                int before = byFirst.get();
                patiently().until(() -> byFirst.get() > before + 200);
                assertThat(first.stop(GRACE).get(60, TimeUnit.SECONDS))
                        .as("graceful shutdown completed in time")
                        .isTrue();
                first.restart();
            }
            over.set(true);
            for (CompletableFuture<Integer> one : written) {
                assertThat(one.get(60, TimeUnit.SECONDS)).isPositive();
            }
        }
        assertThat(applied.entrySet())
                .filteredOn(entry -> !entry.getKey().equals(Key.of("warm")))
                .allSatisfy(entry -> assertThat(entry.getValue()).hasValue(1));
    }

    private static int write(KvClient client, String prefix, AtomicBoolean over, AtomicInteger byFirst) {
        int count = 0;
        while (!over.get()) {
            ByteString key = ByteString.copyFromUtf8(prefix + count++);
            WriteOutcome outcome = client.put(key, key, QUORUM);
            assertThat(outcome).isInstanceOf(WriteOutcome.Applied.class);
            if (outcome instanceof WriteOutcome.Applied(var _, var _, var servedBy)
                    && servedBy.node().equals("first")) {
                byFirst.incrementAndGet();
            }
        }
        return count;
    }

    @Test
    @Tag(Timing.TAG)
    void anUnresponsiveClientDoesNotDelayShutdownBeyondTheGracePeriod() throws Exception {
        try (KvClient client = client(Transport.CALLS, link.port())) {
            settle(client, Transport.CALLS);
            link.holdUpstream();
            link.holdDownstream();
            long begin = System.nanoTime();
            assertThat(first.stop(Duration.ofMillis(500)).get(60, TimeUnit.SECONDS))
                    .isFalse();
            Timing.atMost(
                    "shutdown with an unresponsive client",
                    Duration.ofNanos(System.nanoTime() - begin),
                    Duration.ofSeconds(30));
        }
    }
}
