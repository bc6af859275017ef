package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends one contender's requests to the cluster. Only the acquiring thread uses the watch. */
final class ClusterLockStore implements LockStore {
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Lets a request report its own, more specific timeout. */
    private static final long LATE_RESULT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final RequestOptions STRONG = RequestOptions.DEFAULT.at(Level.STRONG);
    private static final long WATCH_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final KvClient client;
    private final ClientContext engine;
    private final ByteString key;
    private final LockValue values;
    private final Duration ttl;
    private @Nullable Watch watch;
    /** Whether a list is in progress and has not included the key. */
    private boolean unlisted;

    private ClusterLockStore(KvClient client, ClientContext engine, ByteString key, LockOptions lock) {
        this.client = client;
        this.engine = engine;
        this.key = key;
        this.values = new LockValue(lock.holder());
        this.ttl = lock.ttl();
    }

    static LockOutcome acquire(
            KvClient client,
            ClientContext engine,
            ByteString key,
            LockOptions options,
            Consumer<LockOutcome.Failed> onError) {
        ClusterLockStore store = new ClusterLockStore(client, engine, key, options);
        try {
            return switch (new LockAcquisition(store, options, onError).run()) {
                case LockAcquisition.Result.Held(Lease lease) -> new LockOutcome.Acquired(new KvLock(lease));
                case LockAcquisition.Result.NotHeld(LockOutcome outcome) -> outcome;
            };
        } finally {
            if (store.watch != null) {
                store.watch.close();
            }
        }
    }

    @Override
    public ByteString key() {
        return key;
    }

    @Override
    public ByteString value() {
        return values.current();
    }

    @Override
    public ConditionalOutcome put(long ifVersion, long timeoutNanos) throws InterruptedException {
        ByteString value = value();
        ConditionalOutcome outcome = write(
                timeoutNanos,
                timed -> client.putIfAsync(new Condition.Version(ifVersion), key, value, timed.lasting(ttl)));
        if (ifVersion == 0 && outcome instanceof ConditionalOutcome.Ended(WriteOutcome.Unknown unused)) {
            values.abandon();
        }
        return outcome;
    }

    @Override
    public ConditionalOutcome delete(long ifVersion, long timeoutNanos) throws InterruptedException {
        return write(timeoutNanos, timed -> client.deleteIfAsync(new Condition.Version(ifVersion), key, timed));
    }

    private ConditionalOutcome write(
            long timeoutNanos, Function<RequestOptions, CompletableFuture<ConditionalOutcome>> request)
            throws InterruptedException {
        if (engine.timer().isShutdown()) {
            return new ConditionalOutcome.Ended(
                    new WriteOutcome.NotApplied(ClientReason.CLIENT_CLOSED.name(), "the client was closed", false));
        }
        return await(timeoutNanos, timed -> request.apply(timed.idempotent()))
                .orElseGet(() -> new ConditionalOutcome.Ended(
                        new WriteOutcome.Unknown(ClientReason.NO_ANSWER.name(), "no response in time")));
    }

    @Override
    public Owner owner(long timeoutNanos) throws InterruptedException {
        if (engine.timer().isShutdown()) {
            return new Owner.Unknown(ClientReason.CLIENT_CLOSED.name(), "the client was closed");
        }
        return await(timeoutNanos, timed -> client.readAsync(key, timed))
                .map(this::ownerOf)
                .orElseGet(() -> new Owner.Unknown(ClientReason.NO_ANSWER.name(), "no response in time"));
    }

    private Owner ownerOf(Reading read) {
        return switch (read.outcome()) {
            case GetOutcome.Found found when values.isOwn(found.value()) -> new Owner.Self(found.version());
            case GetOutcome.Found unused -> new Owner.NotSelf(read.expiresAt().isEmpty());
            case GetOutcome.NotFound unused -> new Owner.NotSelf();
            case GetOutcome.Failed failed -> new Owner.Unknown(failed.reason(), failed.message());
        };
    }

    /** Enforces the timeout on this thread, so that a blocked network thread cannot delay the report of a loss. */
    private <T> Optional<T> await(long timeoutNanos, Function<RequestOptions, CompletableFuture<T>> request)
            throws InterruptedException {
        RequestOptions timed = STRONG.within(Duration.ofNanos(Math.max(MIN_TIMEOUT_NANOS, timeoutNanos)));
        try {
            return Optional.of(request.apply(timed).get(timeoutNanos + LATE_RESULT_NANOS, TimeUnit.NANOSECONDS));
        } catch (TimeoutException unused) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("internal error in the client", e.getCause());
        }
    }

    @Override
    public Optional<LockOutcome> awaitVacancy(long timeoutNanos) throws InterruptedException {
        long startNanos = nanoTime();
        try {
            Watch events = openWatch(timeoutNanos);
            while (true) {
                long remainingNanos = timeoutNanos - (nanoTime() - startNanos);
                Optional<WatchEvent> event =
                        remainingNanos > 0 ? events.next(Duration.ofNanos(remainingNanos)) : Optional.empty();
                // After the timeout, a last attempt shows whether the lock is busy or the cluster is unavailable.
                if (event.isEmpty() || isVacancy(event.get())) {
                    return Optional.empty();
                }
            }
        } catch (WatchException e) {
            if (watch == null && e instanceof WatchException.Failed failed && failed.retryable()) {
                sleep(WATCH_RETRY_NANOS);
                return Optional.empty();
            }
            return Optional.of(new LockOutcome.Failed(e.reason(), "cannot wait for the lock: " + e.getMessage()));
        }
    }

    private Watch openWatch(long timeoutNanos) {
        if (watch == null) {
            long limitNanos =
                    Math.clamp(timeoutNanos, MIN_TIMEOUT_NANOS, STRONG.timeout().toNanos());
            watch = client.watch(WatchOptions.key(key).withList().within(Duration.ofNanos(limitNanos)));
        }
        return watch;
    }

    private boolean isVacancy(WatchEvent event) {
        boolean vacancy = switch (event) {
            case WatchEvent.Put put ->
                values.isOwn(put.value()) || put.reading().expiresAt().isEmpty();
            case WatchEvent.Delete unused -> true;
            case WatchEvent.Synced unused -> unlisted;
            case WatchEvent.Reset unused -> false;
            case WatchEvent.Progress unused -> false;
        };
        if (!(event instanceof WatchEvent.Progress)) {
            unlisted = event instanceof WatchEvent.Reset;
        }
        return vacancy;
    }

    @Override
    public long nanoTime() {
        return engine.nanoTime();
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos);
    }
}
