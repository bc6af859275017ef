package io.kvcluster.e2e.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.Watch;
import io.kvcluster.client.WatchEvent;
import io.kvcluster.client.WatchException;
import io.kvcluster.client.WatchOptions;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Opens watches with values. Of every ten, two never read their prefix (one of them over HTTP), one reads it, and seven read one key. */
final class Watches {
    static final String CLIENT = "watch events";

    private Watches() {}

    /** Returns once the nodes have accepted all watches. */
    static void start(Cluster cluster, Keys keys, int count, Load load) {
        KvClient client = load.own(cluster.connect());
        List<NodeClient> nodes = cluster.nodes();
        Duration patience = cluster.target().patience();
        WatchOptions prefix = WatchOptions.prefix(keys.prefix()).within(patience);
        IntConsumer open = i -> {
            switch (i % 10) {
                case 0 -> stall(nodes.get(i % nodes.size()), keys, patience, load);
                case 1 -> load.own(client.watch(prefix));
                case 2 -> read(client.watch(prefix), load);
                default ->
                    read(client.watch(WatchOptions.key(keys.key(keys.any())).within(patience)), load);
            }
        };
        // One at a time, a member could heal before the last watch is open.
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> open.accept(i), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static void stall(NodeClient node, Keys keys, Duration patience, Load load) {
        await(node.name() + " accepts a watch")
                .atMost(patience)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    HttpResponse<InputStream> response =
                            node.stream("/watch?prefix=" + keys.prefix().toStringUtf8());
                    load.own(response.body());
                    assertThat(response.statusCode()).isEqualTo(200);
                });
    }

    private static void read(Watch watch, Load load) {
        watch.onReconnect(error -> load.count(CLIENT, error.reason()));
        load.repeat(() -> {
            try {
                watch.next(Duration.ofMillis(500))
                        .filter(WatchEvent.Put.class::isInstance)
                        .ifPresent(_ -> load.count(CLIENT, Outcomes.OK));
            } catch (WatchException.HistoryGone e) {
                // A watch without a list ends when it falls too far behind.
                load.count(CLIENT, e.reason());
                load.pause(Duration.ofDays(1));
            }
        });
    }
}
