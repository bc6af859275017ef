package io.kvcluster.e2e.chaos;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.traffic.Acknowledged;
import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.HistoryEvent;
import io.kvcluster.history.HistoryRecorder;
import io.kvcluster.history.Outcome;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Measures convergence after each fault while the other clients keep running. During the fault, it writes new keys once
 * each at quorum. Afterwards it reads them at level local until every replica has them all.
 */
final class Probes implements AutoCloseable {
    private static final long PUT_EVERY_MILLIS = 50;
    private static final long CHECK_EVERY_MILLIS = 200;
    private static final int READS_PER_CHECK = 64;
    private static final RequestOptions PUT =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(5));
    private static final RequestOptions LOCAL_READ =
            RequestOptions.DEFAULT.at(Level.LOCAL).within(Duration.ofSeconds(1));

    private final KvClient client;
    private final Queue<HistoryEvent> events = new ConcurrentLinkedQueue<>();
    private final HistoryRecorder recorder = new HistoryRecorder(System::nanoTime, events::add);
    private final Map<String, Acknowledged> newest = new ConcurrentHashMap<>();
    private final List<Trace> traces = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(2);
    private volatile boolean faulty;

    /** The probe keys written during one fault. */
    static final class Trace {
        private final List<String> acknowledged = new CopyOnWriteArrayList<>();
        /** The number of leading acknowledged keys that have been found on every replica. */
        private int replicatedKeys;

        private volatile long endNanos;
        private volatile long convergedNanos;

        private boolean isOpen() {
            return endNanos != 0 && convergedNanos == 0;
        }

        /**
         * Returns the time from the end of the fault until every replica had all its probe keys, or empty if that has
         * not happened.
         */
        Optional<Duration> timeToEqual() {
            return convergedNanos == 0
                    ? Optional.empty()
                    : Optional.of(Duration.ofNanos(Math.max(0, convergedNanos - endNanos)));
        }
    }

    Probes(KvClient client) {
        this.client = client;
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        threads.scheduleAtFixedRate(this::put, 0, PUT_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        threads.scheduleWithFixedDelay(this::checkReplicas, 0, CHECK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Starts writing probe keys for a new fault. */
    Trace begin() {
        Trace trace = new Trace();
        traces.add(trace);
        faulty = true;
        return trace;
    }

    void end() {
        faulty = false;
        traces.getLast().endNanos = System.nanoTime();
    }

    private void put() {
        if (!faulty) {
            return;
        }
        Trace trace = traces.getLast();
        String key = "probe-" + traces.size() + "-" + trace.acknowledged.size() + "-" + System.nanoTime();
        HistoryRecorder.Invocation operation = recorder.invoke("probe", key, Action.put(key));
        WriteOutcome outcome = client.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(key), PUT);
        operation.complete(
                switch (outcome) {
                    case WriteOutcome.Applied _ -> Outcome.applied();
                    case WriteOutcome.NotApplied(String reason, String message, boolean _) ->
                        Outcome.notApplied(reason + ": " + message);
                    case WriteOutcome.Unknown(String reason, String message) ->
                        Outcome.unknown(reason + ": " + message);
                });
        Acknowledged.of(outcome, key).ifPresent(write -> {
            newest.put(key, write);
            trace.acknowledged.add(key);
        });
    }

    private void checkReplicas() {
        client.ring()
                .ifPresent(ring -> traces.stream().filter(Trace::isOpen).forEach(trace -> checkReplicas(trace, ring)));
    }

    /** Checks the next keys on the replicas of the current ring, which may have changed since the writes. */
    private void checkReplicas(Trace trace, Ring ring) {
        int end = Math.min(trace.acknowledged.size(), trace.replicatedKeys + READS_PER_CHECK);
        List<CompletableFuture<Boolean>> answers = trace.acknowledged.subList(trace.replicatedKeys, end).stream()
                .map(key -> isOnAllReplicas(key, ring))
                .toList();
        for (CompletableFuture<Boolean> answer : answers) {
            if (!answer.join()) {
                return;
            }
            trace.replicatedKeys++;
        }
        if (trace.replicatedKeys == trace.acknowledged.size()) {
            trace.convergedNanos = System.nanoTime();
        }
    }

    private CompletableFuture<Boolean> isOnAllReplicas(String key, Ring ring) {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (Member replica : ring.replicas(ring.partitionOf(key.getBytes(StandardCharsets.UTF_8)))) {
            all = all.thenCombine(
                    client.getFromAsync(replica.getStoreId(), ByteString.copyFromUtf8(key), LOCAL_READ),
                    (so, outcome) -> so && outcome instanceof GetOutcome.Found);
        }
        return all;
    }

    /** Stops the probes and returns their history. */
    Population stop() {
        faulty = false;
        close();
        return new Population("probes", Level.QUORUM, History.ofEvents(new ArrayList<>(events)), Map.copyOf(newest));
    }

    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(30, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the probes do not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
