package io.kvcluster.e2e.experiments;

import io.kvcluster.e2e.cluster.NodeClient;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients on both sides of a network partition that write and read the same few keys, each through the nodes on its
 * side.
 */
final class PartitionedClients implements AutoCloseable {
    private static final int KEYS = 12;
    private static final long EVERY_MILLIS = 60;
    private static final String TIMEOUT_PARAMETER = "&timeout=250ms";

    private final String prefix;
    private final String level;
    private final Map<RequestSample.Side, List<NodeClient>> nodes;
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(4);
    /** For each key, the highest version acknowledged on either side. */
    private final Map<String, Long> latest = new ConcurrentHashMap<>();

    private final AtomicLong values = new AtomicLong();
    private final List<RequestSample> samples = Collections.synchronizedList(new ArrayList<>());
    private volatile long cutNanos;

    PartitionedClients(String prefix, String level, NodeClient alone, List<NodeClient> others) {
        this.prefix = prefix;
        this.level = level;
        this.nodes = Map.of(RequestSample.Side.ALONE, List.of(alone), RequestSample.Side.OTHERS, others);
        this.cutNanos = System.nanoTime();
        for (RequestSample.Side side : RequestSample.Side.values()) {
            clients.scheduleAtFixedRate(() -> write(side), 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
            clients.scheduleAtFixedRate(() -> read(side), EVERY_MILLIS / 2, EVERY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Records the start of the partition. */
    void markPartitionStart() {
        cutNanos = System.nanoTime();
    }

    double seconds() {
        return (System.nanoTime() - cutNanos) / 1e9;
    }

    /** Returns the samples in response order, with times in seconds since the partition began. */
    List<RequestSample> samples() {
        double moved = cutNanos / 1e9;
        return samples.stream()
                .map(one -> new RequestSample(one.side(), one.write(), one.seconds() - moved, one.answer(), one.key()))
                .toList();
    }

    private String anyKey() {
        return prefix + "-" + ThreadLocalRandom.current().nextInt(KEYS);
    }

    private void write(RequestSample.Side side) {
        String key = anyKey();
        double began = System.nanoTime() / 1e9;
        RequestSample.RequestResult best = RequestSample.RequestResult.REFUSED;
        for (NodeClient node : nodes.get(side)) {
            RequestSample.RequestResult answer = write(node, key, side + " " + values.incrementAndGet());
            best = answer.compareTo(best) < 0 ? answer : best;
            if (best == RequestSample.RequestResult.GIVEN) {
                break;
            }
        }
        samples.add(new RequestSample(side, true, began, best, key));
    }

    private RequestSample.RequestResult write(NodeClient node, String key, String value) {
        try {
            NodeClient.Response answer = node.put(key, value, "consistency=" + level + TIMEOUT_PARAMETER);
            if (answer.status() == 200) {
                latest.merge(key, version(answer), (one, other) -> Long.compareUnsigned(one, other) > 0 ? one : other);
                return RequestSample.RequestResult.GIVEN;
            }
            return answer.status() == 403 ? RequestSample.RequestResult.FOLLOWER : RequestSample.RequestResult.REFUSED;
        } catch (UncheckedIOException unreachable) {
            return RequestSample.RequestResult.REFUSED;
        }
    }

    private static long version(NodeClient.Response answer) {
        return Long.parseUnsignedLong(answer.json().path("version").asText("0"));
    }

    private void read(RequestSample.Side side) {
        String key = anyKey();
        long before = latest.getOrDefault(key, 0L);
        double began = System.nanoTime() / 1e9;
        RequestSample.RequestResult answer = RequestSample.RequestResult.REFUSED;
        try {
            NodeClient.Response read = nodes.get(side).getFirst().get(key, "consistency=" + level + TIMEOUT_PARAMETER);
            if (read.status() == 200 || read.status() == 404) {
                long seen = read.status() == 200 ? version(read) : 0;
                answer = Long.compareUnsigned(seen, before) < 0
                        ? RequestSample.RequestResult.STALE
                        : RequestSample.RequestResult.GIVEN;
            }
        } catch (UncheckedIOException unreachable) {
            answer = RequestSample.RequestResult.REFUSED;
        }
        samples.add(new RequestSample(side, false, began, answer, key));
    }

    @Override
    public void close() {
        clients.shutdown();
        try {
            if (!clients.awaitTermination(10, TimeUnit.SECONDS)) {
                throw new IllegalStateException("requests of 250 ms did not end within 10 s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
