package io.kvcluster.operator.console;

import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the metrics of a cluster's nodes, from the first request for its traffic until {@link #LINGER} after the
 * last. The other clusters cost nothing. Thread-safe.
 */
final class TrafficMonitor implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(2);
    static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    static final Duration LINGER = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(TrafficMonitor.class);

    interface Reader extends AutoCloseable {
        /** Completes within a time limit, and with an empty result after any failure. */
        CompletableFuture<Optional<NodeReading>> read(String address);

        @Override
        default void close() {}
    }

    private final Function<ClusterKey, Optional<Observation>> observations;
    private final Reader reader;
    private final InstantSource clock;
    private final Map<ClusterKey, Watched> watched = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("console-traffic").factory());

    TrafficMonitor(Function<ClusterKey, Optional<Observation>> observations, Reader reader, InstantSource clock) {
        this.observations = observations;
        this.reader = reader;
        this.clock = clock;
    }

    /** Calls {@link #sample} periodically until this monitor is closed. */
    void start() {
        var _ = timer.scheduleWithFixedDelay(
                () -> {
                    try {
                        sample();
                    } catch (RuntimeException e) {
                        LOG.warn("failed to sample the nodes' metrics", e);
                    }
                },
                INTERVAL.toMillis(),
                INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Returns the samples so far, and keeps the cluster sampled. */
    Responses.Traffic traffic(ClusterKey key, Responses.Seen seen, Optional<Instant> recoveryPoint) {
        Instant now = clock.instant();
        return watched.computeIfAbsent(key, _ -> new Watched(now)).response(seen, now, recoveryPoint);
    }

    /** Reads the nodes of all watched clusters in parallel, and waits for the results. */
    void sample() {
        Instant now = clock.instant();
        watched.values().removeIf(cluster -> cluster.isAbandonedAt(now));
        Map.copyOf(watched).entrySet().stream()
                .flatMap(entry ->
                        observations
                                .apply(entry.getKey())
                                .map(observation -> sample(observation, entry.getValue(), now))
                                .stream())
                .toList()
                .forEach(CompletableFuture::join);
    }

    private CompletableFuture<Void> sample(Observation observation, Watched cluster, Instant now) {
        Map<String, NodeReading> readings = new ConcurrentHashMap<>();
        CompletableFuture<?>[] reads = observation.pods().values().stream()
                // The address of an unreachable pod would only time out. A terminating pod may still serve.
                .filter(pod -> pod.state().filter(WatchState::isUp).isPresent())
                .flatMap(pod -> pod.address().stream()
                        .map(address -> reader.read(address)
                                .thenAccept(read -> read.ifPresent(reading -> readings.put(pod.name(), reading)))))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(reads).thenRun(() -> cluster.add(observation, readings, now));
    }

    /** Returns the nodes that can have clients: the members, and those that have just left or are about to join. */
    private static Set<String> expectedNodes(Observation observation) {
        Set<String> names = new HashSet<>();
        observation.pods().values().stream().filter(PodView::isReady).forEach(pod -> names.add(pod.name()));
        observation.ring().stream()
                .flatMap(ring -> ring.members().stream())
                .filter(member -> member.getState() != MemberState.REPLACED)
                .map(Member::getName)
                .forEach(names::add);
        return names;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        reader.close();
    }

    /** The samples of one KvCluster. They start again if it is recreated. */
    private static final class Watched {
        private Instant askedAt;
        private String uid = "";
        private TrafficHistory history = new TrafficHistory();

        Watched(Instant askedAt) {
            this.askedAt = askedAt;
        }

        synchronized boolean isAbandonedAt(Instant now) {
            return askedAt.plus(LINGER).isBefore(now);
        }

        synchronized void add(Observation observation, Map<String, NodeReading> readings, Instant at) {
            String current = Objects.requireNonNullElse(
                    observation.cluster().getMetadata().getUid(), "");
            if (!current.equals(uid)) {
                uid = current;
                history = new TrafficHistory();
            }
            Set<String> nodes = expectedNodes(observation);
            Map<String, NodeReading> expected = new HashMap<>(readings);
            expected.keySet().retainAll(nodes);
            history.add(at, nodes.size(), expected);
        }

        synchronized Responses.Traffic response(Responses.Seen seen, Instant now, Optional<Instant> recoveryPoint) {
            askedAt = now;
            return new Responses.Traffic(
                    seen,
                    now.toString(),
                    history.recent().orElse(null),
                    history.samples(),
                    history.ratesByNode(),
                    recoveryPoint.map(Instant::toString).orElse(null));
        }
    }
}
