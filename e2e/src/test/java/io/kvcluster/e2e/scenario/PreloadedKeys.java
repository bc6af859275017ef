package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.traffic.Acknowledged;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Keys that a cluster holds before a fault or change, and must hold on every replica after it. */
final class PreloadedKeys {
    private static final int KEYS = (int) Settings.number("filled.keys", 2_000);
    private static final int VALUE_BYTES = 1_000;
    private static final int CONCURRENCY = 16;

    private PreloadedKeys() {}

    static void fill(Cluster cluster) {
        ByteString value = ByteString.copyFromUtf8("v".repeat(VALUE_BYTES));
        try (KvClient client = cluster.connect()) {
            forEach(
                    keys(),
                    key -> assertThat(client.put(key, value, RequestOptions.DEFAULT.at(Level.QUORUM)))
                            .isInstanceOf(WriteOutcome.Applied.class));
        }
    }

    /**
     * Asserts that reads at level all find every preloaded key, and the newest acknowledged write of each key in {@code
     * newest}.
     */
    static void assertPresent(Cluster cluster, Map<String, Acknowledged> newest) {
        Queue<String> lost = new ConcurrentLinkedQueue<>();
        RequestOptions all = RequestOptions.DEFAULT.at(Level.ALL).within(Duration.ofSeconds(10));
        try (KvClient client = cluster.connect()) {
            forEach(keys(), key -> {
                if (!(client.get(key, all) instanceof GetOutcome.Found)) {
                    lost.add(key.toStringUtf8());
                }
            });
            forEach(newest.entrySet().stream(), entry -> {
                Acknowledged write = entry.getValue();
                GetOutcome found = client.get(ByteString.copyFromUtf8(entry.getKey()), all);
                boolean holds = found instanceof GetOutcome.Found value && value.version() == write.version();
                if (!holds) {
                    lost.add(entry.getKey() + " = " + write + " but " + found);
                }
            });
        }
        assertThat(lost).isEmpty();
    }

    private static Stream<ByteString> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> ByteString.copyFromUtf8("filled-" + i));
    }

    /** Runs the action concurrently to save time. It is not part of any measurement. */
    private static <T> void forEach(Stream<T> items, Consumer<T> action) {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(CONCURRENCY, Thread.ofVirtual().factory())) {
            List<Future<?>> all = new ArrayList<>();
            items.forEach(item -> all.add(threads.submit(() -> action.accept(item))));
            assertThat(all).allSatisfy(Future::get);
        }
    }
}
