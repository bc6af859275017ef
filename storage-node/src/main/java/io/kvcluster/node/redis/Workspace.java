package io.kvcluster.node.redis;

import io.kvcluster.node.command.Entries;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.TxnEvaluator;
import io.kvcluster.node.command.TxnEvaluator.Value;
import io.kvcluster.node.command.ValueType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The keys of one program, with the changes that its commands have made so far. */
final class Workspace {
    final Database database;
    final long nowMillis;
    final BooleanSupplier cancelled;

    private final Map<Key, Program.Use> held;
    private final Map<Key, Value> stored;
    private final Map<Key, Optional<Value>> writes = new LinkedHashMap<>();
    private long processedBytes;

    /** Ends the program without any effect. */
    static final class Abort extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient TxnEvaluator.Evaluation instead;

        Abort(TxnEvaluator.Evaluation instead) {
            super(null, null, false, false);
            this.instead = instead;
        }

        Abort(Reason reason, String message) {
            this(new TxnEvaluator.Failed(Outcome.NotApplied.at(
                    new Outcome.FailedItem(0, null, 0), reason, message + "; nothing was applied", 0)));
        }
    }

    Workspace(
            Database database,
            Map<Key, Program.Use> held,
            Map<Key, Value> stored,
            long nowMillis,
            BooleanSupplier cancelled) {
        this.database = database;
        this.held = held;
        this.stored = stored;
        this.nowMillis = nowMillis;
        this.cancelled = cancelled;
    }

    /** <b>Must</b>: a script touches only keys that were authorized and locked for this use. */
    void requireHeld(Invocation call) {
        Program.Use needed = call.use();
        List<Key> missing = call.keys().stream()
                .filter(key -> !held.containsKey(key) || !held.get(key).covers(needed))
                .distinct()
                .limit(Limits.TXN_KEYS + 1L)
                .toList();
        if (!missing.isEmpty()) {
            throw new Abort(RedisProgram.needing(missing));
        }
    }

    /** Returns null if the key is absent. */
    @Nullable Value find(Key key) {
        Optional<Value> written = writes.get(key);
        return written == null ? stored.get(key) : written.orElse(null);
    }

    /** @throws ReplyException if the key has another type */
    @Nullable Value find(Key key, ValueType type) {
        Value value = find(key);
        if (value != null && value.type() != type) {
            throw new ReplyException("WRONGTYPE Operation against a key holding the wrong kind of value");
        }
        return value;
    }

    byte @Nullable [] string(Key key) {
        Value value = find(key, ValueType.STRING);
        return value == null ? null : value.bytes();
    }

    /** Empty if the key is absent. */
    Entries entries(Key key, ValueType type) {
        Value value = find(key, type);
        if (value == null) {
            return Entries.empty(type);
        }
        processedBytes += value.bytes().length;
        return new Entries(type, value.bytes());
    }

    /** @param expiresAtMillis 0 for no expiry; a time that has passed deletes the key */
    void put(Key key, byte[] bytes, ValueType type, long expiresAtMillis) {
        checkSize(type, bytes.length);
        if (expiresAtMillis != 0 && expiresAtMillis <= nowMillis) {
            delete(key);
        } else {
            writes.put(key, Optional.of(new Value(bytes, 0, expiresAtMillis, type)));
        }
    }

    /** Replaces the value and keeps its expiry. A hash or a set without entries is deleted. */
    void update(Key key, byte[] bytes, ValueType type) {
        Value before = find(key);
        processedBytes += bytes.length;
        if (bytes.length == 0 && type != ValueType.STRING) {
            delete(key);
        } else {
            put(key, bytes, type, before == null ? 0 : before.expiresAtMillis());
        }
    }

    void delete(Key key) {
        writes.put(key, Optional.empty());
    }

    static void checkSize(ValueType type, long bytes) {
        if (bytes > Limits.VALUE_BYTES) {
            throw new ReplyException("ERR " + type.text() + " exceeds maximum allowed size: it would have " + bytes
                    + " bytes, more than the limit of " + Limits.VALUE_BYTES);
        }
    }

    /** Adds to {@link #processedBytes}. */
    void addWork(long bytes) {
        processedBytes += bytes;
    }

    /** The bytes of the values that commands have parsed or rebuilt, as a measure of their CPU time. */
    long processedBytes() {
        return processedBytes;
    }

    Map<Key, Optional<Value>> writes() {
        return writes;
    }
}
