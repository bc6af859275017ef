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
final class BothSides implements AutoCloseable {
    private static final int KEYS = 12;
    private static final long EVERY_MILLIS = 60;
    private static final String SOON = "&timeout=250ms";

    private final String prefix;
    private final String level;
    private final Map<RequestSample.Side, List<NodeClient>> nodes;
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(4);
    /** For each key, the highest version acknowledged on either side. */
    private final Map<String, Long> latest = new ConcurrentHashMap<>();

    private final AtomicLong values = new AtomicLong();
    private final List<RequestSample> asked = Collections.synchronizedList(new ArrayList<>());
    private volatile long cutNanos;

    BothSides(String prefix, String level, NodeClient alone, List<NodeClient> others) {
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
    void cut() {
        cutNanos = System.nanoTime();
    }

    double seconds() {
        return (System.nanoTime() - cutNanos) / 1e9;
    }

    /** Returns the samples in response order, with times in seconds since the partition began. */
    List<RequestSample> asked() {
        double moved = cutNanos / 1e9;
        return asked.stream()
                .map(one -> new RequestSample(one.side(), one.write(), one.seconds() - moved, one.answer(), one.key()))
                .toList();
    }

    private String anyKey() {
        return prefix + "-" + ThreadLocalRandom.current().nextInt(KEYS);
    }

    private void write(RequestSample.Side side) {
        String key = anyKey();
        double began = System.nanoTime() / 1e9;
        RequestSample.Answer best = RequestSample.Answer.REFUSED;
        for (NodeClient node : nodes.get(side)) {
            RequestSample.Answer answer = write(node, key, side + " " + values.incrementAndGet());
            best = answer.compareTo(best) < 0 ? answer : best;
            if (best == RequestSample.Answer.GIVEN) {
                break;
            }
        }
        asked.add(new RequestSample(side, true, began, best, key));
    }

    private RequestSample.Answer write(NodeClient node, String key, String value) {
        try {
            NodeClient.Answer answer = node.put(key, value, "consistency=" + level + SOON);
            if (answer.status() == 200) {
                latest.merge(key, version(answer), (one, other) -> Long.compareUnsigned(one, other) > 0 ? one : other);
                return RequestSample.Answer.GIVEN;
            }
            return answer.status() == 403 ? RequestSample.Answer.FOLLOWER : RequestSample.Answer.REFUSED;
        } catch (UncheckedIOException unreachable) {
            return RequestSample.Answer.REFUSED;
        }
    }

    private static long version(NodeClient.Answer answer) {
        return Long.parseUnsignedLong(answer.json().path("version").asText("0"));
    }

    private void read(RequestSample.Side side) {
        String key = anyKey();
        long before = latest.getOrDefault(key, 0L);
        double began = System.nanoTime() / 1e9;
        RequestSample.Answer answer = RequestSample.Answer.REFUSED;
        try {
            NodeClient.Answer read = nodes.get(side).getFirst().get(key, "consistency=" + level + SOON);
            if (read.status() == 200 || read.status() == 404) {
                long seen = read.status() == 200 ? version(read) : 0;
                answer = Long.compareUnsigned(seen, before) < 0
                        ? RequestSample.Answer.STALE
                        : RequestSample.Answer.GIVEN;
            }
        } catch (UncheckedIOException unreachable) {
            answer = RequestSample.Answer.REFUSED;
        }
        asked.add(new RequestSample(side, false, began, answer, key));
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
