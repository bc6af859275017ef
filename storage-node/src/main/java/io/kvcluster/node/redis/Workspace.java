package io.kvcluster.node.redis;

import io.kvcluster.node.command.Entries;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.TxnEvaluator;
import io.kvcluster.node.command.TxnEvaluator.Value;
import io.kvcluster.node.command.ValueType;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The keys of one program, with the changes that its commands have made so far. */
final class Workspace {
    /** Copying a hash or a set is at least this much faster than parsing it. */
    private static final int COPY_SPEEDUP = 8;

    /** Bounds the time on an event loop. */
    private static final int PROCESSED_BYTES = 16 << 20;

    /** Bounds the time on a script thread. */
    private static final int PROCESSED_BYTES_WITH_SCRIPTS = 1 << 30;

    private static final Value NOT_READ = new Value(new byte[0], 0, 0);

    final Database database;
    final long nowMillis;
    final BooleanSupplier cancelled;

    private final Discovery discovery;
    private final @Nullable ScriptKeys scripts;
    private final boolean isSingleCommand;
    private final Map<Key, Value> stored;
    private final Map<Key, Optional<Value>> writes = new LinkedHashMap<>();

    /** The bytes of the values that commands have parsed or rebuilt, as a measure of their CPU time. */
    private long processedBytes;

    private @Nullable RandomGenerator random;

    /** The hash or set that was used last, so that a series of commands on it parses it once. */
    private Entries parsed = Entries.empty(ValueType.SET);

    /** Ends the program without any effect. */
    static final class Abort extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient TxnEvaluator.Evaluation instead;

        Abort(Reason reason, String message) {
            super(null, null, false, false);
            this.instead = new TxnEvaluator.Failed(
                    Outcome.NotApplied.at(new Outcome.FailedItem(0, null, 0), reason, message, 0));
        }

        /** For an error that Redis would not have had. */
        Abort(String command, ReplyException error) {
            this(
                    Reason.INVALID_OPERATION,
                    "the command '" + command + "' was refused: " + error.text().replaceFirst("^ERR ", ""));
        }
    }

    Workspace(RedisProgram program, Map<Key, Value> stored, long nowMillis, BooleanSupplier cancelled) {
        this.database = program.database();
        this.discovery = program.discovery();
        this.scripts = program.hasScripts() ? new ScriptKeys(program.uses(), discovery) : null;
        this.isSingleCommand = !program.hasScripts() && program.commands().size() == 1;
        this.stored = stored;
        this.nowMillis = nowMillis;
        this.cancelled = cancelled;
    }

    /** Call only if the program has scripts. */
    ScriptKeys scripts() {
        return Objects.requireNonNull(scripts);
    }

    /** <b>Must</b>: a refusal discards the other commands. Redis would have run them all, so no client expects a part. */
    Reply replyTo(Invocation call, ReplyException error) {
        if (error.refusal() != null && !isSingleCommand) {
            throw new Abort(call.command().name(), error);
        }
        return error.reply();
    }

    /** The result of TIME. */
    long timeMillis() {
        return discovery.timeMillis() == 0 ? nowMillis : discovery.timeMillis();
    }

    /** Gives the same numbers in each run of a program with scripts, because key names can depend on them. */
    RandomGenerator random() {
        if (random == null) {
            random = new SplittableRandom(discovery.seed() == 0 ? 31 * nowMillis + processedBytes : discovery.seed());
        }
        return random;
    }

    /** Returns null if the key is absent. */
    @Nullable Value find(Key key) {
        Optional<Value> written = writes.get(key);
        if (written != null) {
            return written.orElse(null);
        }
        return scripts != null && scripts.isDeferredValue(key) ? NOT_READ : stored.get(key);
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
    @SuppressWarnings("ReferenceEquality") // Comparing the contents would take as long as parsing them.
    Entries entries(Key key, ValueType type) {
        Value value = find(key, type);
        if (value == null) {
            return Entries.empty(type);
        }
        if (parsed.bytes() != value.bytes()) {
            processedBytes += value.bytes().length;
            parsed = new Entries(type, value.bytes());
        }
        return parsed;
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

    void update(Key key, Entries entries, ValueType type) {
        replace(key, entries.bytes(), type);
        processedBytes += entries.bytes().length / COPY_SPEEDUP;
        parsed = entries;
    }

    void update(Key key, byte[] bytes, ValueType type) {
        replace(key, bytes, type);
        processedBytes += bytes.length;
    }

    /** Keeps the expiry. A hash or a set without entries is deleted. */
    private void replace(Key key, byte[] bytes, ValueType type) {
        Value before = find(key);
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
            throw new ReplyException(
                    "ERR " + type.text() + " exceeds maximum allowed size: it would have " + bytes
                            + " bytes, more than the limit of " + Limits.VALUE_BYTES,
                    Refusals.Cause.LIMIT);
        }
    }

    /** Adds to {@link #processedBytes}. */
    void addWork(long bytes) {
        processedBytes += bytes;
    }

    /** Call before each command. The limits of values bound the work of a single one. */
    void checkWork() {
        int limit = scripts == null ? PROCESSED_BYTES : PROCESSED_BYTES_WITH_SCRIPTS;
        if (processedBytes > limit) {
            throw RedisProgram.tooLarge("process", limit);
        }
    }

    Map<Key, Optional<Value>> writes() {
        return writes;
    }
}
