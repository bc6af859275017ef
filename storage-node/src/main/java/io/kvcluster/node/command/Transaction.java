package io.kvcluster.node.command;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Conditions and operations that take effect atomically. Byte arrays are shared and must not be modified.
 *
 * @param operations at least one
 * @param idempotency null if a repeated request is applied again
 */
public record Transaction(
        List<Condition> conditions,
        List<Operation> operations,
        @Nullable Idempotency idempotency) {
    public Transaction {
        conditions = List.copyOf(conditions);
        operations = List.copyOf(operations);
    }

    public Transaction(List<Condition> conditions, List<Operation> operations) {
        this(conditions, operations, null);
    }

    /**
     * Identifies a request among its repetitions.
     *
     * @param key as it was sent; has no spaces
     * @param sequence unsigned; 0 for a caller's own key, and otherwise a client library has chosen the key
     * @param caller the client's identity; empty if it has none
     * @param firstAttemptMillis when the request was first sent; 0 if that is unknown
     */
    public record Idempotency(String key, long sequence, String caller, long firstAttemptMillis, IfNew ifNew) {
        public Idempotency(String key, long sequence, String caller) {
            this(key, sequence, caller, 0, IfNew.APPLY);
        }

        /** The key without the quotes of a structured HTTP field (RFC 8941). */
        public String name() {
            return key.length() > 1 && key.startsWith("\"") && key.endsWith("\"")
                    ? key.substring(1, key.length() - 1).replaceAll("\\\\([\"\\\\])", "$1")
                    : key;
        }

        /** The partition of these bytes has the key's claim. */
        public byte[] nameBytes() {
            return name().getBytes(StandardCharsets.UTF_8);
        }

        public Idempotency as(String otherKey, String otherCaller) {
            return new Idempotency(otherKey, sequence, otherCaller, firstAttemptMillis, ifNew);
        }

        public Idempotency firstSentAt(long millis) {
            return new Idempotency(key, sequence, caller, millis, ifNew);
        }
    }

    /** What happens to a request that has no receipt. */
    public enum IfNew {
        APPLY,
        /** Its entry also claims the caller's key. It is refused if that key has a claim, or may have had one. */
        CLAIM_AND_APPLY,
        REFUSE
    }

    /** The transaction that equals a put or a delete without a condition. */
    public static Transaction of(Command write, List<Condition> conditions) {
        Operation operation = switch (write) {
            case Command.Put put ->
                new Put(put.key(), put.value(), ValueType.STRING, put.ttlMillis(), put.expiresAtMillis(), false);
            case Command.Delete delete -> new Delete(delete.key());
            case Command.Get _, Command.Txn _ -> throw new IllegalArgumentException("not a put or a delete");
        };
        return new Transaction(conditions, List.of(operation), write.request().receipt());
    }

    /** Whether a caller has chosen its idempotency key, and may repeat it in another form and from another process. */
    public boolean hasCallersKey() {
        return idempotency != null && idempotency.sequence() == 0;
    }

    public IfNew ifNew() {
        return idempotency == null ? IfNew.APPLY : idempotency.ifNew();
    }

    /** It must have an idempotency key. */
    public Transaction ifNew(IfNew action) {
        Idempotency request = Objects.requireNonNull(idempotency);
        return with(new Idempotency(
                request.key(), request.sequence(), request.caller(), request.firstAttemptMillis(), action));
    }

    /** A transaction that only reads needs no receipt, and is returned unchanged. */
    public Transaction with(@Nullable Idempotency request) {
        return writes() ? new Transaction(conditions, operations, request) : this;
    }

    /** Returns a copy whose idempotency key, if it has one, belongs to this client. */
    public Transaction ofCaller(String caller) {
        return idempotency == null ? this : with(idempotency.as(idempotency.key(), caller));
    }

    /** The key whose partition is the home: its leader evaluates the transaction and keeps the receipt. */
    public Key key() {
        return operations.getFirst().key();
    }

    /** Maps each key, in the order of first use, to whether the evaluation needs its stored value. */
    public Map<Key, Boolean> keys() {
        Map<Key, Boolean> keys = new LinkedHashMap<>();
        conditions.forEach(condition -> keys.merge(condition.key(), condition.readsValue(), Boolean::logicalOr));
        for (Operation operation : operations) {
            operation.uses().forEach((key, use) -> keys.merge(key, use.needsValue(), Boolean::logicalOr));
        }
        return keys;
    }

    /** The keys that an operation may change. */
    public Stream<Key> writtenKeys() {
        return operations.stream()
                .flatMap(operation -> operation.uses().entrySet().stream())
                .filter(use -> use.getValue().writes())
                .map(Map.Entry::getKey)
                .distinct();
    }

    /** The bytes that the operations bring for these keys. */
    public int putBytes(Set<Key> keys) {
        int bytes = 0;
        for (Operation operation : operations) {
            bytes += switch (operation) {
                case Put put when keys.contains(put.key()) -> put.value().length;
                case Call call -> call.program().putBytes(keys);
                default -> 0;
            };
        }
        return bytes;
    }

    /** Null unless the operation is a {@link Call}. */
    public @Nullable Program program() {
        return operations.getFirst() instanceof Call call ? call.program() : null;
    }

    public boolean hasScripts() {
        return operations.getFirst() instanceof Call call && call.program().hasScripts();
    }

    public boolean hasOneKey() {
        Key first = key();
        return conditions.stream().allMatch(condition -> condition.key().equals(first))
                && operations.stream()
                        .allMatch(operation -> operation.key().equals(first)
                                && operation.uses().size() == 1);
    }

    /** Whether any operation may change its key. */
    public boolean writes() {
        for (Operation operation : operations) {
            for (Program.Use use : operation.uses().values()) {
                if (use.writes()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether it needs no disk space for a value. */
    public boolean onlyDeletes() {
        return operations.stream()
                .allMatch(operation -> operation instanceof Get
                        || operation instanceof Delete
                        || (operation instanceof Call call && call.program().onlyDeletes()));
    }

    /** Whether the evaluation needs a stored value, and not only its version and expiry. */
    public boolean readsValue() {
        return conditions.stream().anyMatch(Condition::readsValue)
                || operations.stream()
                        .anyMatch(
                                operation -> operation.uses().values().stream().anyMatch(Program.Use::needsValue));
    }

    public sealed interface Condition {
        Key key();

        default boolean readsValue() {
            return this instanceof IfValue;
        }
    }

    /** @param version 0 requires that the key has no value */
    public record IfVersion(Key key, long version) implements Condition {}

    /**
     * The key was neither written nor deleted after this timestamp. It follows all other conditions, and does not identify
     * the request. Holds wrongly once a tombstone was collected.
     */
    public record IfUnchanged(Key key, long hlc) implements Condition {}

    public record IfExists(Key key, boolean exists) implements Condition {}

    public record IfValue(Key key, byte[] value) implements Condition {}

    public sealed interface Operation {
        Key key();

        default Map<Key, Program.Use> uses() {
            return switch (this) {
                case Get _ -> Map.of(key(), Program.Use.READ);
                case Put _, Delete _ -> Map.of(key(), Program.Use.OVERWRITE);
                case Increment _, Expire _ -> Map.of(key(), Program.Use.UPDATE);
                case Call call -> call.program().uses();
            };
        }
    }

    public record Get(Key key) implements Operation {}

    /**
     * @param value in its stored form
     * @param ttlMillis 0 for no expiry, and with {@code keepTtl}
     * @param expiresAtMillis the exact expiry, which overrides {@code ttlMillis}; 0 for none
     */
    public record Put(Key key, byte[] value, ValueType type, long ttlMillis, long expiresAtMillis, boolean keepTtl)
            implements Operation {
        public Put(Key key, byte[] value, long ttlMillis, boolean keepTtl) {
            this(key, value, ValueType.STRING, ttlMillis, 0, keepTtl);
        }
    }

    public record Delete(Key key) implements Operation {}

    /** @param ttlMillis applies only to a counter without an expiry; 0 for no expiry */
    public record Increment(Key key, long by, long min, long max, long ttlMillis) implements Operation {}

    /** @param ttlMillis 0 removes the expiry */
    public record Expire(Key key, long ttlMillis) implements Operation {}

    /**
     * The only operation of its transaction. It has one result per command.
     *
     * @param program uses at least one key
     */
    public record Call(Program program) implements Operation {
        @Override
        public Key key() {
            return program.uses().keySet().iterator().next();
        }
    }

    /** The result of an operation. kv.proto lists the fields that each kind sets; the others are empty or 0. */
    public record Result(boolean found, byte[] value, long version, long expiresAtMillis, ValueType type) {
        public Result(boolean found, byte[] value, long version, long expiresAtMillis) {
            this(found, value, version, expiresAtMillis, ValueType.STRING);
        }
    }
}
