package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reads and writes of one run of the function of {@link KvClient#transact}. Use it only in that function, on its
 * thread. The values that it reads may be inconsistent with each other; that run then has no effect.
 */
public final class TxnScope {
    /** Ends the function. The function must not catch it. */
    static final class ReadFailedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private ReadFailedException(String message) {
            super(message);
        }
    }

    private final Function<ByteString, GetOutcome> reader;
    private final Map<ByteString, Optional<ByteString>> values = new HashMap<>();
    private final Map<ByteString, Long> versions = new LinkedHashMap<>();
    private final Map<ByteString, Consumer<Txn.Builder>> writes = new LinkedHashMap<>();
    private final Set<KvLock> locks = new LinkedHashSet<>();
    private GetOutcome.@Nullable Failed failedRead;

    TxnScope(Function<ByteString, GetOutcome> reader) {
        this.reader = reader;
    }

    /**
     * Returns the key's value, including the earlier writes of this run. If the read fails, an unchecked exception ends
     * the function, and {@link KvClient#transact} returns {@link TxnOutcome.NotApplied}.
     */
    public Optional<ByteString> get(ByteString key) {
        return values.computeIfAbsent(key, this::read);
    }

    private Optional<ByteString> read(ByteString key) {
        switch (reader.apply(key)) {
            case GetOutcome.Found found -> {
                versions.put(key, found.version());
                return Optional.of(found.value());
            }
            case GetOutcome.NotFound unused -> {
                versions.put(key, 0L);
                return Optional.empty();
            }
            case GetOutcome.Failed failed -> {
                failedRead = failed;
                throw new ReadFailedException(failed.message());
            }
        }
    }

    /** Writes a value that never expires, when the transaction commits. */
    public void put(ByteString key, ByteString value) {
        put(key, value, Duration.ZERO);
    }

    /** Like {@link #put(ByteString, ByteString)}, with this time to live, or with zero for no expiry. */
    public void put(ByteString key, ByteString value, Duration ttl) {
        RequestOptions.ttlMillis(ttl);
        values.put(key, Optional.of(value));
        writes.put(key, txn -> txn.put(key, value, ttl));
    }

    /** Deletes the key when the transaction commits. */
    public void delete(ByteString key) {
        values.put(key, Optional.empty());
        writes.put(key, txn -> txn.delete(key));
    }

    /** Commits only while the cluster grants this lock, as {@link Txn.Builder#ifHeld(KvLock)} does. */
    public void requireHeld(KvLock lock) {
        locks.add(lock);
    }

    /** Also set if the function caught the exception. */
    Optional<GetOutcome.Failed> failedRead() {
        return Optional.ofNullable(failedRead);
    }

    /** Returns the transaction that validates the reads; empty if there is nothing to send. */
    Optional<Txn> toTxn(boolean withWrites) {
        Txn.Builder txn = Txn.builder();
        // The first condition that fails is reported, and another run cannot regain a lock.
        locks.forEach(txn::ifHeld);
        versions.forEach(txn::ifVersion);
        if (withWrites && !writes.isEmpty()) {
            writes.values().forEach(write -> write.accept(txn));
            return Optional.of(txn.build());
        }
        // A transaction needs an operation.
        return Stream.concat(locks.stream().map(KvLock::key), versions.keySet().stream())
                .findFirst()
                .map(key -> txn.get(key).build());
    }
}
