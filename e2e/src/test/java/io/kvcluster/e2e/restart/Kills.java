package io.kvcluster.e2e.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures the time from {@code kill -9} until a put succeeds. It starts when the target has confirmed the kill. */
final class Kills {
    /** Short, because a Service without endpoints may drop a connection attempt. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(200);

    private static final List<Integer> PUTS =
            IntStream.range(0, 48).filter(i -> !Caller.isRead(i)).boxed().toList();

    /** The same in every run, because the callers compete for the cores. One of three pods leads at least this many. */
    private static final int FAILOVER_KEYS = 10;

    private final KvStore store;
    private final Cluster cluster;

    Kills(KvStore store) {
        this.store = store;
        this.cluster = store.cluster();
    }

    /** Kills the pod that leads most of some keys, after their Raft groups were idle. Returns the sorted milliseconds for some of its keys. */
    List<Long> failover(Duration idle) throws IOException {
        try (Caller caller = HttpCaller.of(store.service(), "strong", Caller.TIMEOUT)) {
            for (int put : PUTS) {
                caller.call(put);
            }
        }
        OpenLoop.pause(idle);
        List<NodeClient> nodes = cluster.nodes();
        Map.Entry<String, List<Integer>> victim =
                PUTS.stream().collect(Collectors.groupingBy(put -> leader(nodes, put))).entrySet().stream()
                        .reduce((a, b) -> a.getValue().size() >= b.getValue().size() ? a : b)
                        .orElseThrow();
        NodeClient survivor = nodes.stream()
                .filter(node -> !node.name().equals(victim.getKey()))
                .findFirst()
                .orElseThrow();
        long killed = kill(List.of(victim.getKey()));
        return inParallel(
                        victim.getValue().stream().limit(FAILOVER_KEYS).toList(),
                        put -> millisUntilSuccess(HttpCaller.of(survivor, "strong", CONNECT_TIMEOUT), put, killed))
                .stream()
                .sorted()
                .toList();
    }

    private static String leader(List<NodeClient> nodes, int put) {
        String key = Caller.key("strong", put);
        return nodes.stream()
                .map(node -> node.getPath("/mapping?key=" + key).json().path("leader"))
                .filter(leader -> !leader.isMissingNode())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no node reports a leader for " + key))
                .asText();
    }

    /** Kills all pods. Returns the milliseconds through the Service at {@code quorum} and at {@code strong}, and for the Java client. */
    List<Long> crash(Clients clients) throws IOException {
        List<Caller> callers = List.of(
                HttpCaller.of(store.service(), "quorum", CONNECT_TIMEOUT),
                HttpCaller.of(store.service(), "strong", CONNECT_TIMEOUT),
                clients.caller("java"));
        for (Caller caller : callers) {
            caller.call(PUTS.getFirst());
        }
        long killed = kill(cluster.podNames());
        return inParallel(callers, caller -> millisUntilSuccess(caller, PUTS.getFirst(), killed));
    }

    private long kill(List<String> pods) {
        assertThat(inParallel(pods, cluster.target()::kill9))
                .as("kill -9 of %s", pods)
                .containsOnly(true);
        return System.nanoTime();
    }

    private long millisUntilSuccess(Caller caller, int put, long sinceNanos) {
        try (caller) {
            await("a successful put")
                    .atMost(cluster.target().patience())
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Cluster.POLL)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> caller.call(put));
            return Duration.ofNanos(System.nanoTime() - sinceNanos).toMillis();
        }
    }

    private static <T, R> List<R> inParallel(List<T> inputs, Function<T, R> work) {
        List<CompletableFuture<R>> running = inputs.stream()
                .map(input -> CompletableFuture.supplyAsync(() -> work.apply(input), task -> new Thread(task).start()))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }
}
