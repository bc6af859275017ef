package io.kvcluster.client;

import static io.kvcluster.client.PlainValues.encode;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.ring.Ring;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The plain API of a cluster: keys are strings, values are strings or byte arrays, and every failure is thrown as a
 * {@link KvException}. Strings are stored as UTF-8. A key has 1 to 4,096 bytes, and a value at most 1 MiB.
 *
 * <pre>{@code
 * try (Kv kv = Kv.connect()) {
 *     kv.put("greeting", "hello");
 *     System.out.println(kv.get("greeting").orElseThrow());
 * }
 * }</pre>
 *
 * <p>It is thread-safe, so create one per process and close it at shutdown. It connects in the background. Each call
 * blocks, retries within its timeout, and applies a write at most once. Reads and writes have the cluster's default
 * consistency level. Writes need the default conflict policy, {@code LastWriterWins}. {@link #client} has the other
 * options and operations.
 */
public final class Kv implements AutoCloseable {

    private final KvClient client;
    private final RequestOptions options;
    private final ThreadLocal<@Nullable KvTransaction> running = new ThreadLocal<>();

    Kv(KvClient client, RequestOptions options) {
        this.client = client;
        this.options = options;
    }

    /**
     * Connects as the {@linkplain KvClientConfig#fromEnvironment() variables} {@code KV_SERVER} and {@code
     * KV_CREDENTIALS} say.
     *
     * @throws IllegalArgumentException if a variable or the credentials directory is invalid
     */
    public static Kv connect() {
        return connect(KvClientConfig.fromEnvironment());
    }

    /**
     * Connects with the address and the credentials in a mounted application Secret, and follows their rotation.
     *
     * @throws IllegalArgumentException if the directory is invalid
     */
    public static Kv connect(Path secret) {
        return connect(KvClientConfig.fromCredentials(secret));
    }

    /** Connects with this configuration, and a timeout of 5 s. */
    public static Kv connect(KvClientConfig config) {
        return connect(config, RequestOptions.DEFAULT.timeout());
    }

    /** Connects with this configuration, and this time limit for each call, from 1 ms to 1 hour. */
    public static Kv connect(KvClientConfig config, Duration timeout) {
        RequestOptions options = RequestOptions.DEFAULT.within(timeout);
        return new Kv(KvClient.connect(config), options);
    }

    /** Returns the key's value, or empty if it has none. A value that is not UTF-8 fails with {@link ClientReason#NOT_TEXT}. */
    public Optional<String> get(String key) {
        return read(key).map(PlainValues::decode);
    }

    /** Returns the key's value, or empty if it has none. */
    public Optional<byte[]> getBytes(String key) {
        return read(key).map(ByteString::toByteArray);
    }

    /**
     * Returns all keys that start with a prefix and their values, in the order of the keys' bytes. It is not a snapshot
     * of one moment. For more data than fits into memory, use {@link KvClient#values(ByteString, Duration)}.
     */
    public Map<String, String> getAll(String prefix) {
        try {
            return PlainValues.decode(outsideTransaction()
                    .values(encode(prefix), options.timeout())
                    .map(item -> Map.entry(item.key(), item.value()))
                    .toList());
        } catch (PrefixReadException e) {
            throw KvException.of(e.reason(), Objects.requireNonNull(e.getMessage()));
        }
    }

    /** Writes a value that never expires. */
    public void put(String key, String value) {
        write(key, encode(value), Duration.ZERO);
    }

    /** Writes a value that never expires. */
    public void put(String key, byte[] value) {
        write(key, ByteString.copyFrom(value), Duration.ZERO);
    }

    /** Writes a value with a time to live, from 1 ms to ten years. */
    public void put(String key, String value, Duration ttl) {
        write(key, encode(value), PlainValues.ttl(ttl));
    }

    /** Writes a value with a time to live, from 1 ms to ten years. */
    public void put(String key, byte[] value, Duration ttl) {
        write(key, ByteString.copyFrom(value), PlainValues.ttl(ttl));
    }

    /** Writes a value that never expires, unless the key has one. Returns whether it was written. */
    public boolean putIfAbsent(String key, String value) {
        return create(encode(key), encode(value), Duration.ZERO);
    }

    /** Like {@link #putIfAbsent(String, String)}, with a time to live from 1 ms to ten years. */
    public boolean putIfAbsent(String key, String value, Duration ttl) {
        return create(encode(key), encode(value), PlainValues.ttl(ttl));
    }

    /** Deletes the key if it has a value. */
    public void delete(String key) {
        ByteString name = encode(key);
        requireLastWriterWins();
        requireApplied(outsideTransaction().delete(name, options));
    }

    /** Adds to a counter atomically, and returns its new value. A key without a value counts as 0. */
    @CanIgnoreReturnValue
    public long increment(String key, long by) {
        return add(key, by, options);
    }

    /** Like {@link #increment(String, long)}. A counter that does not expire yet gets the time to live. */
    @CanIgnoreReturnValue
    public long increment(String key, long by, Duration ttl) {
        return add(key, by, options.lasting(PlainValues.ttl(ttl)));
    }

    /**
     * Runs a function that reads and writes up to 128 keys, and commits its writes atomically. If another client has
     * changed a key that the function read, it runs again, so it must have no other effects. At the timeout, that fails
     * with {@link ClientReason#CONFLICT}. An exception from the function discards its writes, and is thrown here.
     *
     * @throws IllegalStateException if the function calls this object instead of its {@link KvTransaction}
     */
    public void transact(Consumer<KvTransaction> function) {
        requireApplied(outsideTransaction().transact(scope -> run(function, new KvTransaction(scope)), options));
    }

    /** Like {@link #transact}, and returns the result of the run that was committed. */
    @SuppressWarnings("NullAway") // The reference is set whenever transact returns.
    public <T extends @Nullable Object> T transactAndGet(Function<KvTransaction, T> function) {
        AtomicReference<T> result = new AtomicReference<>();
        transact(transaction -> result.set(function.apply(transaction)));
        return result.get();
    }

    /**
     * Acquires a lock, and waits for it without a limit. The caller must close it.
     *
     * @param ttl how long a holder that has crashed blocks the lock, from 5 s to 24 h
     */
    public KvLock lock(String name, Duration ttl) {
        return acquire(name, LockOptions.of(ttl)).orElseThrow();
    }

    /** Like {@link #lock}, but returns empty if another client still holds the lock after the wait, which may be zero. */
    public Optional<KvLock> tryLock(String name, Duration ttl, Duration maxWait) {
        return acquire(name, LockOptions.of(ttl).withMaxWait(maxWait));
    }

    /** Loads all keys that start with a prefix into memory, and keeps them current until the map or this client is closed. */
    public WatchedMap watchMap(String prefix) {
        return WatchedMap.open(
                client, WatchOptions.prefix(encode(prefix)).withList().within(options.timeout()));
    }

    /** Returns the complete client, which shares the connections. It reports failures as outcomes, which the caller must check. */
    public KvClient client() {
        return client;
    }

    /** Closes the connections and the watched maps. Close the locks first, or they block others until they expire. */
    @Override
    public void close() {
        client.close();
    }

    private void run(Consumer<KvTransaction> function, KvTransaction transaction) {
        running.set(transaction);
        try {
            function.accept(transaction);
        } finally {
            running.remove();
            transaction.end();
        }
    }

    /** Such a read would not be validated, and such a write would not be atomic and could be repeated. */
    private KvClient outsideTransaction() {
        if (running.get() != null) {
            throw new IllegalStateException(
                    "Kv was called in the function of transact; use the KvTransaction that the function receives");
        }
        return client;
    }

    private Optional<ByteString> read(String key) {
        return switch (outsideTransaction().get(encode(key), options)) {
            case GetOutcome.Found found -> Optional.of(found.value());
            case GetOutcome.NotFound unused -> Optional.empty();
            case GetOutcome.Failed(String reason, String message, boolean retryable) ->
                throw new KvException(reason, message, retryable);
        };
    }

    private void write(String key, ByteString value, Duration ttl) {
        ByteString name = encode(key);
        requireLastWriterWins();
        requireApplied(outsideTransaction().put(name, value, options.lasting(ttl)));
    }

    private boolean create(ByteString key, ByteString value, Duration ttl) {
        TxnOutcome outcome = outsideTransaction()
                .txn(Txn.builder().ifAbsent(key).put(key, value, ttl).build(), options);
        if (outcome instanceof TxnOutcome.Mismatch) {
            return false;
        }
        requireApplied(outcome);
        return true;
    }

    private long add(String key, long by, RequestOptions withTtl) {
        return requireApplied(outsideTransaction().increment(encode(key), by, withTtl))
                .results()
                .getFirst()
                .counter();
    }

    private Optional<KvLock> acquire(String name, LockOptions lock) {
        return switch (outsideTransaction().lock(encode(name), lock)) {
            case LockOutcome.Acquired(KvLock acquired) -> Optional.of(acquired);
            case LockOutcome.Busy unused -> Optional.empty();
            case LockOutcome.Failed(String reason, String message) -> throw KvException.of(reason, message);
        };
    }

    /** Under the other policies, a write without a causal context succeeds but does not replace the current values. */
    private void requireLastWriterWins() {
        Ring ring = client.ring().or(() -> client.awaitRing(options.timeout())).orElseThrow(this::notConnected);
        if (ring.keepsSiblings()) {
            throw new KvException(
                    Reason.NEEDS_LAST_WRITER_WINS.name(),
                    "the cluster's conflict policy is " + ring.defaults().getConflictResolution()
                            + ", but Kv needs LastWriterWins; write with KvClient and a causal context",
                    false);
        }
    }

    private KvException notConnected() {
        if (Thread.currentThread().isInterrupted()) {
            return KvException.of(ClientReason.INTERRUPTED.name(), "interrupted while waiting");
        }
        return client.accessError()
                .or(client::discoveryError)
                .map(error -> KvException.of(error.reason(), error.message()))
                .orElseGet(
                        () -> KvException.of(Reason.NO_RING.name(), "the cluster has sent no ring within the timeout"));
    }

    private static void requireApplied(WriteOutcome outcome) {
        switch (outcome) {
            case WriteOutcome.Applied unused -> {}
            case WriteOutcome.NotApplied(String reason, String message, boolean retryable) ->
                throw new KvException(reason, message, retryable);
            case WriteOutcome.Unknown(String reason, String message) ->
                throw new UnknownOutcomeException(reason, message);
        }
    }

    @CanIgnoreReturnValue
    private static TxnOutcome.Applied requireApplied(TxnOutcome outcome) {
        return switch (outcome) {
            case TxnOutcome.Applied applied -> applied;
            case TxnOutcome.Mismatch unused ->
                throw new KvException(
                        ClientReason.CONFLICT.name(),
                        "other clients kept changing the keys that the transaction had read",
                        true);
            case TxnOutcome.NotApplied error ->
                throw new KvException(error.reason(), error.message(), error.retryable());
            case TxnOutcome.Unknown(String reason, String message) ->
                throw new UnknownOutcomeException(reason, message);
        };
    }
}
