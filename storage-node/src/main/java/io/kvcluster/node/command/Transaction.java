package io.kvcluster.node.command;

import java.util.List;

/**
 * Conditions and operations that take effect atomically. All have the same key. Byte arrays are shared and must not be
 * modified.
 *
 * @param operations at least one
 */
public record Transaction(List<Condition> conditions, List<Operation> operations) {
    public Transaction {
        conditions = List.copyOf(conditions);
        operations = List.copyOf(operations);
    }

    public Key key() {
        return operations.getFirst().key();
    }

    /** Whether any operation may change its key. */
    public boolean writes() {
        return !operations.stream().allMatch(Get.class::isInstance);
    }

    /** Whether it needs no disk space for a value. */
    public boolean onlyDeletes() {
        return operations.stream().allMatch(operation -> operation instanceof Get || operation instanceof Delete);
    }

    /** Whether the evaluation needs the stored value, and not only its version and expiry. */
    public boolean readsValue() {
        return conditions.stream().anyMatch(IfValue.class::isInstance)
                || !operations.stream().allMatch(operation -> operation instanceof Put || operation instanceof Delete);
    }

    public sealed interface Condition {
        Key key();
    }

    /** @param version 0 requires that the key has no value */
    public record IfVersion(Key key, long version) implements Condition {}

    public record IfExists(Key key, boolean exists) implements Condition {}

    public record IfValue(Key key, byte[] value) implements Condition {}

    public sealed interface Operation {
        Key key();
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
