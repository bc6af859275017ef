package io.kvcluster.node.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
     * @param key has no spaces
     * @param sequence unsigned
     * @param caller the client's identity; empty if it has none
     */
    public record Idempotency(String key, long sequence, String caller) {}

    /** A transaction that only reads needs no receipt, and is returned unchanged. */
    public Transaction with(@Nullable Idempotency request) {
        return writes() ? new Transaction(conditions, operations, request) : this;
    }

    /** Returns a copy whose idempotency key, if it has one, belongs to this client. */
    public Transaction ofCaller(String caller) {
        return idempotency == null ? this : with(new Idempotency(idempotency.key(), idempotency.sequence(), caller));
    }

    /** The key whose partition is the home: its leader evaluates the transaction and keeps the receipt. */
    public Key key() {
        return operations.getFirst().key();
    }

    /** Maps each key, in the order of first use, to whether the evaluation needs its stored value. */
    public Map<Key, Boolean> keys() {
        Map<Key, Boolean> keys = new LinkedHashMap<>();
        conditions.forEach(condition -> keys.merge(condition.key(), condition.readsValue(), Boolean::logicalOr));
        operations.forEach(operation -> keys.merge(operation.key(), operation.readsValue(), Boolean::logicalOr));
        return keys;
    }

    public boolean hasOneKey() {
        Key first = key();
        return conditions.stream().allMatch(condition -> condition.key().equals(first))
                && operations.stream().allMatch(operation -> operation.key().equals(first));
    }

    /** Whether its Raft entries may have several records, or internal ones. */
    public boolean needsInternalRecords() {
        return idempotency != null || !hasOneKey();
    }

    /** Whether any operation may change its key. */
    public boolean writes() {
        return !operations.stream().allMatch(Get.class::isInstance);
    }

    /** Whether it needs no disk space for a value. */
    public boolean onlyDeletes() {
        return operations.stream().allMatch(operation -> operation instanceof Get || operation instanceof Delete);
    }

    /** Whether the evaluation needs a stored value, and not only its version and expiry. */
    public boolean readsValue() {
        return conditions.stream().anyMatch(Condition::readsValue)
                || operations.stream().anyMatch(Operation::readsValue);
    }

    public sealed interface Condition {
        Key key();

        default boolean readsValue() {
            return this instanceof IfValue;
        }
    }

    /** @param version 0 requires that the key has no value */
    public record IfVersion(Key key, long version) implements Condition {}

    public record IfExists(Key key, boolean exists) implements Condition {}

    public record IfValue(Key key, byte[] value) implements Condition {}

    public sealed interface Operation {
        Key key();

        default boolean readsValue() {
            return !(this instanceof Put || this instanceof Delete);
        }
    }

    public record Get(Key key) implements Operation {}

    /** @param ttlMillis 0 for no expiry, and with {@code keepTtl} */
    public record Put(Key key, byte[] value, long ttlMillis, boolean keepTtl) implements Operation {}

    public record Delete(Key key) implements Operation {}

    /** @param ttlMillis applies only to a new key; 0 for no expiry */
    public record Increment(Key key, long by, long min, long max, long ttlMillis) implements Operation {}

    /** @param ttlMillis 0 removes the expiry */
    public record Expire(Key key, long ttlMillis) implements Operation {}

    /** The result of an operation. kv.proto lists the fields that each kind sets; the others are empty or 0. */
    public record Result(boolean found, byte[] value, long version, long expiresAtMillis) {}
}
