package io.kvcluster.e2e.traffic;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Condition;
import io.kvcluster.client.ConditionalOutcome;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.history.Action;
import io.kvcluster.history.HistoryFile;
import io.kvcluster.history.HistoryRecorder;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that put, get and delete until they are stopped. Every operation is recorded in a file before it is sent. The
 * file is kept in {@code target/histories} for debugging.
 */
public final class Traffic implements AutoCloseable {
    public static final Path FOLDER = Path.of("target", "histories");
    private static final long END_SECONDS = 30;
    /** The suffix of the client name under which the condition of a compare-and-set is recorded as a read. */
    private static final String CONDITION_READER = "-saw";

    private final TrafficPlan plan;
    private final KvClient client;
    private final Path file;
    private final HistoryFile disk;
    private final HistoryRecorder recorder;
    private final SizedValues sizes = new SizedValues();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final Map<String, Acknowledged> newest = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor threads;
    private final List<RedisCaller> redisCallers = new ArrayList<>();
    private final AtomicReference<Throwable> clientFailure = new AtomicReference<>();

    private Traffic(KvClient client, TrafficPlan plan) {
        this.plan = plan;
        try {
            this.file = Files.createDirectories(FOLDER).resolve(plan.prefix() + ".jsonl");
            Files.deleteIfExists(file);
            this.disk = HistoryFile.create(file);
        } catch (IOException e) {
            throw new UncheckedIOException("history of " + plan.prefix(), e);
        }
        this.recorder = new HistoryRecorder(System::nanoTime, disk);
        this.client = client;
        this.threads = new ScheduledThreadPoolExecutor(plan.clients());
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    public static Traffic start(Cluster cluster, TrafficPlan plan) {
        return start(cluster.connect(), plan);
    }

    /** @param client the client to use, which is closed with the traffic */
    public static Traffic start(KvClient client, TrafficPlan plan) {
        return start(client, plan, List.of());
    }

    /** Half of the clients use the Redis port. Their writes have no versions, so the plan must have no deletes. */
    public static Traffic startWithRedis(Cluster cluster, TrafficPlan plan) {
        return start(
                cluster.connect(),
                plan,
                IntStream.range(0, plan.clients() / 2)
                        .mapToObj(i -> new RedisCaller(cluster, new Random(i), plan.timeout()))
                        .toList());
    }

    private static Traffic start(KvClient client, TrafficPlan plan, List<RedisCaller> redis) {
        Traffic traffic = new Traffic(client, plan);
        traffic.redisCallers.addAll(redis);
        for (int i = 0; i < plan.clients(); i++) {
            Worker worker = traffic.new Worker("c" + i, new Random(i), i < redis.size() ? redis.get(i) : null);
            long offset = plan.pace().toNanos() * i / plan.clients();
            traffic.threads.scheduleAtFixedRate(worker, offset, plan.pace().toNanos(), TimeUnit.NANOSECONDS);
        }
        return traffic;
    }

    /** False for the read that only records the condition of a compare-and-set, which no client sent. */
    public static boolean isRequest(Operation operation) {
        return !operation.client().endsWith(CONDITION_READER);
    }

    /** Returns the number of operations acknowledged so far. */
    public long acknowledged() {
        throwIfClientFailed();
        return acknowledged.sum();
    }

    /** Waits until the total of acknowledged operations reaches {@code operations}, and fails on timeout. */
    public void awaitAcknowledged(long operations, Duration patience) {
        await(operations + " acknowledged operations")
                .atMost(patience)
                .pollInterval(Cluster.POLL)
                .until(() -> acknowledged() >= operations);
    }

    /** Waits until {@code operations} more operations are acknowledged, and fails on timeout. */
    public void awaitMore(long operations, Duration patience) {
        awaitAcknowledged(acknowledged() + operations, patience);
    }

    /** Returns the number of operations that have failed so far, including unknown outcomes. */
    public long failed() {
        return failed.sum();
    }

    /**
     * Returns the acknowledged write with the highest version for each key. At every level, that write or a newer one
     * must survive.
     */
    public Map<String, Acknowledged> newestAcknowledged() {
        return Map.copyOf(newest);
    }

    /** Waits for the operations in flight and returns the report. */
    public TrafficReport stop() {
        close();
        throwIfClientFailed();
        try {
            return new TrafficReport(HistoryFile.read(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Safe to call after {@link #stop}. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "operations with a timeout of " + plan.timeout() + " did not end within " + END_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            client.close();
            redisCallers.forEach(RedisCaller::close);
            closeFile();
        }
    }

    private void closeFile() {
        try {
            disk.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void throwIfClientFailed() {
        Throwable cause = clientFailure.get();
        if (cause != null) {
            throw new IllegalStateException("a traffic client broke", cause);
        }
    }

    /** One client, which runs its operations sequentially. */
    private final class Worker implements Runnable {
        private final String name;
        private final Random random;
        private final List<String> keys;
        private final @Nullable RedisCaller redis;
        private long written;

        Worker(String name, Random random, @Nullable RedisCaller redis) {
            this.redis = redis;
            this.name = name;
            this.random = random;
            this.keys = plan.allKeys();
        }

        @Override
        public void run() {
            try {
                operate(keys.get(random.nextInt(keys.size())), random.nextInt(100));
            } catch (RuntimeException e) {
                // The executor would swallow the exception.
                clientFailure.compareAndSet(null, e);
                throw e;
            }
        }

        private void operateThroughRedis(RedisCaller caller, String key, boolean writes) {
            String value = nextLabel(key);
            if (writes && random.nextInt(100) >= plan.replacePercent()) {
                complete(recorder.invoke(name, key, Action.put(value)), caller.put(key, value));
                return;
            }
            var look = recorder.invoke(name, key, Action.get());
            Outcome before = caller.get(key);
            complete(look, before);
            if (writes && before instanceof Outcome.Found found) {
                complete(
                        recorder.invoke(name, key, Action.compareAndSet(found.value(), value)),
                        caller.compareAndSet(key, found.value(), value));
            }
        }

        private void operate(String key, int die) {
            if (redis != null) {
                operateThroughRedis(redis, key, die < plan.writePercent());
                return;
            }
            ByteString bytes = ByteString.copyFromUtf8(key);
            int which = plan.otherLevels().isEmpty()
                    ? 0
                    : random.nextInt(plan.otherLevels().size() + 1);
            Level level = which == 0 ? plan.level() : plan.otherLevels().get(which - 1);
            RequestOptions options = plan.options(level);
            if (die < plan.deletePercent()) {
                var operation = recorder.invoke(name, key, Action.delete());
                WriteOutcome outcome = client.delete(bytes, options);
                complete(operation, write(outcome));
                Acknowledged.of(outcome, "").ifPresent(write -> newest.merge(key, write, Acknowledged::newer));
            } else if (die < plan.writePercent() && random.nextInt(100) < plan.replacePercent()) {
                replace(key, options);
            } else if (die < plan.writePercent()) {
                String value = nextLabel(key);
                var operation = recorder.invoke(name, key, Action.put(value));
                WriteOutcome outcome = client.put(bytes, SizedValues.value(value), options.lasting(plan.ttl()));
                complete(operation, write(outcome));
                Acknowledged.of(outcome, value).ifPresent(write -> newest.merge(key, write, Acknowledged::newer));
            } else {
                var operation = recorder.invoke(name, key, Action.get());
                complete(operation, read(client.get(bytes, options)));
            }
        }

        /**
         * Reads the key and replaces its value by compare-and-set. A matched condition is also recorded as a concurrent
         * read.
         */
        private void replace(String key, RequestOptions options) {
            ByteString bytes = ByteString.copyFromUtf8(key);
            var look = recorder.invoke(name, key, Action.get());
            GetOutcome before = client.get(bytes, options);
            complete(look, read(before));
            if (!(before instanceof GetOutcome.Found found)) {
                return;
            }
            String value = nextLabel(key);
            var operation = recorder.invoke(name, key, Action.compareAndSet(SizedValues.label(found.value()), value));
            var seen = recorder.invoke(name + CONDITION_READER, key, Action.get());
            switch (client.putIf(
                    new Condition.Version(found.version()),
                    bytes,
                    SizedValues.value(value),
                    options.lasting(plan.ttl()))) {
                case ConditionalOutcome.Ended(WriteOutcome outcome) -> {
                    complete(operation, write(outcome));
                    boolean applied = outcome instanceof WriteOutcome.Applied;
                    seen.complete(applied ? read(found) : Outcome.notApplied(TrafficReport.CONDITION_FAILED));
                    Acknowledged.of(outcome, value).ifPresent(write -> newest.merge(key, write, Acknowledged::newer));
                }
                case ConditionalOutcome.Mismatch _ -> {
                    complete(operation, Outcome.notApplied(TrafficReport.CONDITION_FAILED));
                    seen.complete(Outcome.notApplied(TrafficReport.CONDITION_FAILED));
                }
            }
        }

        private String nextLabel(String key) {
            return plan.allSizes() ? sizes.next(key, name, written++, random) : name + "-" + written++;
        }

        private void complete(HistoryRecorder.Invocation operation, Outcome outcome) {
            operation.complete(outcome);
            if (TrafficReport.isAcknowledged(outcome)) {
                acknowledged.increment();
            } else {
                failed.increment();
            }
        }

        private static Outcome write(WriteOutcome outcome) {
            return switch (outcome) {
                case WriteOutcome.Applied _ -> Outcome.applied();
                case WriteOutcome.NotApplied(String reason, String message, boolean _) ->
                    Outcome.notApplied(reason + ": " + message);
                case WriteOutcome.Unknown(String reason, String message) -> Outcome.unknown(reason + ": " + message);
            };
        }

        private static Outcome read(GetOutcome outcome) {
            return switch (outcome) {
                case GetOutcome.Found found -> Outcome.found(SizedValues.label(found.value()));
                case GetOutcome.NotFound _ -> Outcome.absent();
                case GetOutcome.Failed(String reason, String message, boolean _) ->
                    Outcome.notApplied(reason + ": " + message);
            };
        }
    }
}
