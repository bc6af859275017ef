package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.redis.Database;
import io.kvcluster.node.seams.Clock;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts the keys of all databases for INFO, by listing them. It spends a bounded share of the time on that. Thread-safe. */
final class KeyCounts {
    /** A larger cluster reports no counts. */
    private static final long MAX_KEYS = 1_000_000;

    /** After a count of several pages, the next one waits this many times as long as it took. */
    private static final int PAUSE_FACTOR = 20;

    /** How long a count is still reported after the next one is due. */
    private static final long STALE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long PAUSE_IF_TOO_LARGE_NANOS = TimeUnit.HOURS.toNanos(1);

    /** @param expirySum of the expiry times, in milliseconds */
    record Count(long keys, long expiring, double expirySum) {
        Count plus(Count other) {
            return new Count(keys + other.keys, expiring + other.expiring, expirySum + other.expirySum);
        }
    }

    /**
     * @param latest null if the last count has failed
     * @param counted is incomplete while a count runs
     */
    private record State(
            @Nullable SortedMap<Integer, Count> latest, long dueNanos, CompletableFuture<Boolean> counted) {}

    private final KeyFinder finder;
    private final Clock clock;
    private final AtomicReference<State> state;

    KeyCounts(KeyFinder finder, Clock clock) {
        this.finder = finder;
        this.clock = clock;
        this.state = new AtomicReference<>(new State(null, clock.nanos(), CompletableFuture.completedFuture(true)));
    }

    /** @param done runs on the loop within the wait, and receives the counts by database, or null if there are no recent ones */
    void get(Scheduler loop, long waitNanos, Consumer<@Nullable SortedMap<Integer, Count>> done) {
        State before = state();
        if (before.counted().isDone()
                && clock.nanos() - before.dueNanos() >= 0
                && state.compareAndSet(
                        before, new State(before.latest(), before.dueNanos(), new CompletableFuture<>()))) {
            count(Optional.empty(), new TreeMap<>(), clock.nanos());
        }
        CompletableFuture<Boolean> waited = state().counted().copy();
        loop.schedule(waitNanos, () -> waited.complete(false));
        var _ = waited.thenRun(() -> loop.post(() -> done.accept(recent())));
    }

    private State state() {
        return Objects.requireNonNull(state.get());
    }

    private @Nullable SortedMap<Integer, Count> recent() {
        State now = state();
        return clock.nanos() - now.dueNanos() < STALE_NANOS ? now.latest() : null;
    }

    private void count(Optional<Key> after, SortedMap<Integer, Count> counts, long startNanos) {
        long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(Limits.DEFAULT_DEADLINE_MILLIS);
        finder.find(new KeyFinder.Query(new byte[0], after, Limits.KEYS_PER_PAGE, deadlineNanos), result -> {
            long pauseNanos = after.isEmpty() ? 0 : PAUSE_FACTOR * (clock.nanos() - startNanos);
            if (!(result instanceof KeyFinder.Result.Page page)) {
                finish(null, Math.min(pauseNanos, STALE_NANOS));
                return;
            }
            for (Key key : page.keys()) {
                long expiry = page.expiries().getOrDefault(key, 0L);
                counts.merge(
                        Database.containing(key).number(),
                        new Count(1, expiry == 0 ? 0 : 1, (double) expiry),
                        Count::plus);
            }
            if (page.next().isEmpty()) {
                finish(counts, pauseNanos);
            } else if (counts.values().stream().mapToLong(Count::keys).sum() > MAX_KEYS) {
                finish(null, PAUSE_IF_TOO_LARGE_NANOS);
            } else {
                count(page.next(), counts, startNanos);
            }
        });
    }

    private void finish(@Nullable SortedMap<Integer, Count> counts, long pauseNanos) {
        CompletableFuture<Boolean> counted = state().counted();
        state.set(new State(counts, clock.nanos() + pauseNanos, CompletableFuture.completedFuture(true)));
        counted.complete(true);
    }
}
