package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests watches over TCP, where HTTP/2 flow control applies and connections can break. */
@Tag("slow")
@Timeout(120)
class WatchConnectionsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final FakeCluster cluster = FakeCluster.onLoopback(1);
    private final KvClient client = KvClient.connect(KvClientConfig.of(cluster.seed(0)));
    private final WatchOptions options = WatchOptions.key(KEY).within(Duration.ofSeconds(30));

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void aSlowCallerPausesOnlyItsOwnStream() throws InterruptedException {
        int total = 64;
        String mebibyte = "x".repeat(1 << 20);
        AtomicInteger sent = new AtomicInteger();
        cluster.watches()
                .then(call ->
                        call.sendWhenReady(Stream.generate(() -> FakeWatches.put("k", mebibyte, sent.incrementAndGet()))
                                .limit(total)
                                .iterator()));
        Watch stalled = client.watch(options);

        // Each round trip gives the stalled stream a chance to advance on the same connection.
        RequestOptions patient = RequestOptions.DEFAULT.within(Duration.ofSeconds(30));
        for (int i = 0; i < 2 * total; i++) {
            assertThat(client.put(KEY, KEY, patient)).isInstanceOf(WriteOutcome.Applied.class);
        }
        assertThat(client.watch(options).next()).isInstanceOf(WatchEvent.Synced.class);

        // gRPC's window grows to at most 8 MiB. The client holds two messages, and the server one or two.
        assertThat(sent.get()).isBetween(2, 12);
        assertThat(cluster.watches().calls().getFirst().isReady()).isFalse();
        for (int version = 1; version <= total; version++) {
            assertThat(((WatchEvent.Put) stalled.next()).version()).isEqualTo(version);
        }
    }

    @Test
    void resumesAfterTheOnlyNodeRestarts() throws InterruptedException {
        cluster.watches().then(call -> call.send(FakeWatches.synced("before")));
        Watch watch = client.watch(options);
        List<String> reasons = new ArrayList<>();
        watch.onReconnect(cause -> reasons.add(cause.reason()));
        watch.next();

        cluster.kill(0);
        while (!reasons.contains("NODE_UNREACHABLE")) {
            assertThat(watch.next(Duration.ofMillis(20))).isEmpty();
        }
        cluster.start(0);

        assertThat(watch.next()).isInstanceOf(WatchEvent.Synced.class);
        assertThat(cluster.watches().calls().getLast().request.getResume()).isEqualTo("before");
    }
}
