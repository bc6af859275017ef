package io.kvcluster.e2e.traffic;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Condition;
import io.kvcluster.client.ConditionalOutcome;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * Clients that increment a few shared counters by compare-and-set. The final values reveal lost increments and
 * increments applied despite a concurrent write.
 */
public final class Counters implements AutoCloseable {
    private static final RequestOptions STRONG =
            RequestOptions.DEFAULT.at(Level.STRONG).within(Duration.ofSeconds(5));
    private static final Duration PACE = Duration.ofMillis(25);
    private static final long END_SECONDS = 30;

    private final KvClient client;
    private final List<Counter> counters = new ArrayList<>();
    private final ScheduledThreadPoolExecutor threads;
    private final AtomicReference<Throwable> clientFailure = new AtomicReference<>();
    private final LongAdder mismatches = new LongAdder();

    private static final class Counter {
        private final ByteString key;
        private final Set<Long> steps = ConcurrentHashMap.newKeySet();
        private final Set<Long> doubled = ConcurrentHashMap.newKeySet();
        private final LongAdder unknown = new LongAdder();

        Counter(String key) {
            this.key = ByteString.copyFromUtf8(key);
        }
    }

    private Counters(KvClient client, int clients, List<String> keys) {
        this.client = client;
        keys.forEach(key -> counters.add(new Counter(key)));
        this.threads = new ScheduledThreadPoolExecutor(clients);
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        for (int i = 0; i < clients; i++) {
            Counter counter = counters.get(i % counters.size());
            threads.scheduleWithFixedDelay(() -> step(counter), i, PACE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    public static Counters start(Cluster cluster, int clients, List<String> keys) {
        return new Counters(cluster.connect(), clients, keys);
    }

    private void step(Counter counter) {
        try {
            switch (client.get(counter.key, STRONG)) {
                case GetOutcome.Found found ->
                    step(
                            counter,
                            Long.parseLong(found.value().toStringUtf8()) + 1,
                            new Condition.Version(found.version()));
                case GetOutcome.NotFound _ -> step(counter, 1, new Condition.Absent());
                case GetOutcome.Failed _ -> {} // the next step reads again
            }
        } catch (RuntimeException e) {
            clientFailure.compareAndSet(null, e); // the executor would swallow the exception
            throw e;
        }
    }

    private void step(Counter counter, long next, Condition condition) {
        ByteString value = ByteString.copyFromUtf8(Long.toString(next));
        switch (client.putIf(condition, counter.key, value, STRONG)) {
            case ConditionalOutcome.Ended(WriteOutcome.Applied _) -> {
                if (!counter.steps.add(next)) {
                    counter.doubled.add(next);
                }
            }
            case ConditionalOutcome.Ended(WriteOutcome.Unknown _) -> counter.unknown.increment();
            case ConditionalOutcome.Ended(WriteOutcome.NotApplied _) -> {}
            case ConditionalOutcome.Mismatch _ -> mismatches.increment();
        }
    }

    /**
     * The result of the increments.
     *
     * @param steps the number of acknowledged increments
     * @param mismatches the number of increments whose condition failed because another client wrote first
     * @param wrong a message for each counter whose value is inconsistent with its increments
     */
    public record Report(long steps, long mismatches, List<String> wrong) {}

    /** Waits for the operations in flight, then verifies the counters. */
    public Report stop() {
        stopClients();
        List<String> wrong = new ArrayList<>();
        long steps = 0;
        for (Counter counter : counters) {
            steps += counter.steps.size();
            long least = counter.steps.size();
            long most = least + counter.unknown.sum();
            long shown = client.get(counter.key, STRONG) instanceof GetOutcome.Found found
                    ? Long.parseLong(found.value().toStringUtf8())
                    : 0;
            if (shown < least || shown > most || !counter.doubled.isEmpty()) {
                wrong.add(counter.key.toStringUtf8() + " is " + shown + " after " + least + " to " + most
                        + " steps; acknowledged twice: " + counter.doubled);
            }
        }
        client.close();
        return new Report(steps, mismatches.sum(), wrong);
    }

    private void stopClients() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("steps did not end within " + END_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Throwable cause = clientFailure.get();
        if (cause != null) {
            throw new IllegalStateException("a counting client broke", cause);
        }
    }

    /** Safe to call after {@link #stop}. */
    @Override
    public void close() {
        threads.shutdownNow();
        client.close();
    }
}
