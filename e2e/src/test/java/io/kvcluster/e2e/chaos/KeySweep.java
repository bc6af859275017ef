package io.kvcluster.e2e.chaos;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.traffic.SizedValues;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Applies one operation to many keys, and retries each failure until a deadline that all operations of the sweep share. */
final class KeySweep {
    /** From the weakest to the strongest, so that a key is used at every other level before key promotion. */
    static final List<Level> LEVELS =
            List.of(Level.LOCAL, Level.ONE, Level.EVENTUAL, Level.QUORUM, Level.ALL, Level.STRONG);

    private static final Duration TIMEOUT = Duration.ofSeconds(3 * Settings.slowness());
    private static final int IN_FLIGHT = 128;

    private final KvClient client;
    private final Duration limit;
    private final long deadlineNanos;
    private final Runnable beforeEachTry;

    /** The deadline passed. */
    static final class Expired extends RuntimeException {
        private static final long serialVersionUID = 1;

        Expired(String message) {
            super(message);
        }
    }

    /** @param failure empty after a success */
    private record Attempt(String key, String value, String failure) {}

    KeySweep(KvClient client, Duration limit, Runnable beforeEachTry) {
        this.client = client;
        this.limit = limit;
        this.deadlineNanos = System.nanoTime() + limit.toNanos();
        this.beforeEachTry = beforeEachTry;
    }

    /** @return the value of each key, or {@link Ledger#ABSENT} */
    Map<String, String> get(List<String> keys, Level level) {
        return sweep(
                "get at " + level.label(),
                keys,
                key -> client.getAsync(bytes(key), options(level)).thenApply(outcome -> switch (outcome) {
                    case GetOutcome.Found found -> new Attempt(key, SizedValues.label(found.value()), "");
                    case GetOutcome.NotFound _ -> new Attempt(key, Ledger.ABSENT, "");
                    case GetOutcome.Failed failed -> new Attempt(key, "", failed.toString());
                }));
    }

    void put(List<String> keys, String value, Level level) {
        sweep(
                "put at " + level.label(),
                keys,
                key -> client.putAsync(bytes(key), bytes(value), options(level))
                        .thenApply(outcome -> attempt(key, outcome)));
    }

    void delete(List<String> keys, Level level) {
        sweep(
                "delete at " + level.label(),
                keys,
                key -> client.deleteAsync(bytes(key), options(level)).thenApply(outcome -> attempt(key, outcome)));
    }

    /** Waits until the check returns an empty string. Any other string describes the unmet condition. */
    void await(Supplier<String> check) {
        String[] missing = {"no check completed"};
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Cluster.POLL.multipliedBy(4))
                    .atMost(Duration.ofNanos(Math.max(1_000_000, deadlineNanos - System.nanoTime())))
                    .until(() -> {
                        beforeEachTry.run();
                        missing[0] = check.get();
                        return missing[0].isEmpty();
                    });
        } catch (ConditionTimeoutException _) {
            throw expired(missing[0].isEmpty() ? "the last step completed too late" : missing[0]);
        }
    }

    private Expired expired(String missing) {
        return new Expired("after " + limit.toSeconds() + " s, " + missing);
    }

    private Map<String, String> sweep(
            String name, List<String> keys, Function<String, CompletableFuture<Attempt>> operation) {
        Deque<String> pending = new ArrayDeque<>(keys);
        Map<String, String> values = new TreeMap<>();
        await(() -> {
            String failure = "";
            while (!pending.isEmpty() && failure.isEmpty()) {
                List<CompletableFuture<Attempt>> sent = new ArrayList<>();
                while (!pending.isEmpty() && sent.size() < IN_FLIGHT) {
                    sent.add(operation.apply(pending.removeFirst()));
                }
                for (CompletableFuture<Attempt> future : sent) {
                    Attempt attempt = future.join();
                    if (attempt.failure().isEmpty()) {
                        values.put(attempt.key(), attempt.value());
                    } else {
                        pending.addLast(attempt.key());
                        failure = attempt.key() + ": " + attempt.failure();
                    }
                }
            }
            return failure.isEmpty()
                    ? ""
                    : "%s has not succeeded for %d of %d keys, for example %s"
                            .formatted(name, pending.size(), keys.size(), failure);
        });
        return values;
    }

    private static Attempt attempt(String key, WriteOutcome outcome) {
        return new Attempt(key, "", outcome instanceof WriteOutcome.Applied ? "" : outcome.toString());
    }

    private static RequestOptions options(Level level) {
        return RequestOptions.DEFAULT.at(level).within(TIMEOUT);
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
