package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Clients that record puts, deletes, TTLs and conditional writes at mixed levels. Half of the keys also receive strong writes, so Raft
 * owns them. Most keys rest for several seconds between writes, so that later writes do not hide a lost one.
 */
final class Workload implements AutoCloseable {
    static final int KEYS = 600;

    private static final int CLIENTS = 4;
    private static final long PAUSE_MILLIS = 25;
    private static final int PRELOADS_IN_FLIGHT = 50;
    private static final Duration SHORT_TTL = Duration.ofSeconds(2);
    private static final Duration LONG_TTL = Duration.ofDays(30);
    private static final List<Level> LEVELS = List.of(Level.EVENTUAL, Level.QUORUM, Level.ALL, Level.STRONG);
    private static final RequestOptions OPTIONS = RequestOptions.DEFAULT.within(Duration.ofSeconds(15));

    private final Duration patience;
    private final KvClient client;
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(CLIENTS);
    private final List<ScheduledFuture<?>> loops = new ArrayList<>();
    private final Queue<Write> history = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Map<String, Long> versions = new ConcurrentHashMap<>();

    private final AtomicLong acknowledged = new AtomicLong();

    /** Writes every key once, and then starts the clients. */
    Workload(Cluster cluster) {
        this.patience = cluster.target().patience();
        this.client = cluster.connect();
        preload("key/", KEYS, 16);
        for (int i = 0; i < CLIENTS; i++) {
            Random random = new Random(i);
            loops.add(clients.scheduleWithFixedDelay(() -> operate(random), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    static String key(int index) {
        return "key/" + index;
    }

    /** Writes incompressible values at quorum. */
    void preload(String prefix, int keys, int randomBytes) {
        Random random = new Random();
        byte[] bytes = new byte[randomBytes];
        for (int first = 0; first < keys; first += PRELOADS_IN_FLIGHT) {
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (int i = first; i < Math.min(keys, first + PRELOADS_IN_FLIGHT); i++) {
                random.nextBytes(bytes);
                writes.add(write(prefix + i, Base64.getEncoder().encodeToString(bytes), 0, OPTIONS.at(Level.QUORUM)));
            }
            writes.forEach(CompletableFuture::join);
        }
    }

    private void operate(Random random) {
        int index = random.nextInt(KEYS);
        String key = key(index);
        boolean owned = index % 2 == 0;
        RequestOptions options = OPTIONS.at(LEVELS.get(random.nextInt(owned ? LEVELS.size() : LEVELS.size() - 1)));
        int kind = random.nextInt(100);
        if (kind < 10) {
            if (client.get(ByteString.copyFromUtf8(key), options) instanceof GetOutcome.Failed failed) {
                failures.add("get " + key + ": " + failed);
            }
            return;
        }
        String value = kind < 35 ? null : UUID.randomUUID().toString();
        // A TTL is sent as an absolute time, because the response to a write does not report the expiry.
        long expiry = kind < 75
                ? 0
                : Instant.now().plus(kind < 82 ? SHORT_TTL : LONG_TTL).toEpochMilli();
        if (owned && random.nextInt(4) == 0) {
            writeIf(key, value, expiry, options.at(Level.STRONG));
        } else {
            write(key, value, expiry, options).join();
        }
    }

    private CompletableFuture<?> write(String key, @Nullable String value, long expiry, RequestOptions options) {
        long start = System.currentTimeMillis();
        ByteString bytes = ByteString.copyFromUtf8(key);
        CompletableFuture<WriteOutcome> sent;
        if (value == null) {
            sent = client.deleteAsync(bytes, options);
        } else if (expiry == 0) {
            sent = client.putAsync(bytes, ByteString.copyFromUtf8(value), options);
        } else {
            sent = client.putUntilAsync(bytes, ByteString.copyFromUtf8(value), Instant.ofEpochMilli(expiry), options);
        }
        return sent.thenAccept(outcome -> record(key, value, expiry, options, start, outcome));
    }

    /** The expected version is sometimes outdated. The value of such a write must never appear. */
    private void writeIf(String key, @Nullable String value, long expiry, RequestOptions options) {
        long start = System.currentTimeMillis();
        ByteString bytes = ByteString.copyFromUtf8(key);
        Condition expected = new Condition.Version(versions.getOrDefault(key, 0L));
        CompletableFuture<ConditionalOutcome> sent;
        if (value == null) {
            sent = client.deleteIfAsync(expected, bytes, options);
        } else if (expiry == 0) {
            sent = client.putIfAsync(expected, bytes, ByteString.copyFromUtf8(value), options);
        } else {
            sent = client.putIfUntilAsync(
                    expected, bytes, ByteString.copyFromUtf8(value), Instant.ofEpochMilli(expiry), options);
        }
        switch (sent.join()) {
            case ConditionalOutcome.Ended ended -> record(key, value, expiry, options, start, ended.outcome());
            case ConditionalOutcome.Mismatch _ ->
                history.add(new Write(
                        key,
                        value,
                        options.level(),
                        expiry,
                        start,
                        System.currentTimeMillis(),
                        Write.Result.REJECTED,
                        0));
        }
    }

    private void record(
            String key, @Nullable String value, long expiry, RequestOptions options, long start, WriteOutcome outcome) {
        Write.Result result = outcome instanceof WriteOutcome.Unknown ? Write.Result.UNKNOWN : Write.Result.REJECTED;
        long version = 0;
        if (outcome instanceof WriteOutcome.Applied applied) {
            result = Write.Result.ACKNOWLEDGED;
            version = applied.version();
            versions.put(key, value == null ? 0 : version);
            acknowledged.incrementAndGet();
        } else {
            failures.add("write " + key + " at " + options.level().label() + ": " + outcome);
        }
        history.add(new Write(key, value, options.level(), expiry, start, System.currentTimeMillis(), result, version));
    }

    /** Returns the current time once the clients have run for this long and this many further writes were acknowledged. */
    Instant run(Duration duration, int writes) {
        Instant end = Instant.now().plus(duration);
        long goal = acknowledged.get() + writes;
        await(writes + " acknowledged writes")
                .atMost(patience.plus(duration))
                .pollInterval(Cluster.POLL)
                .until(() -> acknowledged.get() >= goal && Instant.now().isAfter(end));
        return Instant.ofEpochMilli(System.currentTimeMillis());
    }

    /** Returns the operations that were rejected or had an unknown outcome, apart from unmet conditions. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Waits for the operations in flight, and returns all writes. */
    List<Write> stop() {
        clients.close();
        assertThat(loops).as("clients that did not throw an exception").allMatch(Future::isCancelled);
        return List.copyOf(history);
    }

    @Override
    public void close() {
        clients.shutdownNow();
        client.close();
    }
}
