package io.kvcluster.node.command;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The result of a command. A timeout after any message was sent is {@link Unknown}, never {@link NotApplied}. */
public sealed interface Outcome {
    /**
     * The write was acknowledged at the requested consistency level.
     *
     * @param version the write's HLC timestamp
     * @param contextToken opaque causal context that covers the write
     */
    record Applied(long version, byte[] contextToken, ServingInfo servedBy) implements Outcome {}

    /**
     * The read completed.
     *
     * @param siblings the key's concurrent versions, greatest dot first; the key is not found if none is live
     * @param contextToken opaque causal context of the read, which also covers known tombstones
     * @param promotion set by the Raft leader if it has recently promoted the key; clients do not see it
     */
    record Read(
            List<Version> siblings,
            byte[] contextToken,
            ServingInfo servedBy,
            @Nullable Promotion promotion) implements Outcome {
        public Read {
            siblings = List.copyOf(siblings);
        }

        public Read(List<Version> siblings, byte[] contextToken, ServingInfo servedBy) {
            this(siblings, contextToken, servedBy, null);
        }

        public Read with(Promotion recent) {
            return new Read(siblings, contextToken, servedBy, recent);
        }
    }

    /**
     * What the promotion of a key found on the fenced replicas.
     *
     * @param adoptedHlc the timestamp of the quorum write that the Raft group adopted; 0 if the key was absent
     * @param horizonHlc no quorum held a write with a later timestamp, not even one that was deleted and collected
     */
    record Promotion(long adoptedHlc, long horizonHlc) {}

    /**
     * The transaction succeeded.
     *
     * @param version the version of all its writes; 0 if no operation wrote
     * @param results one per operation
     * @param replayed an earlier request with the same idempotency key had this outcome
     */
    record Committed(long version, List<Transaction.Result> results, ServingInfo servedBy, boolean replayed)
            implements Outcome {
        public Committed {
            results = List.copyOf(results);
        }

        /** The heap that the results take in a response. */
        public static long bytes(List<Transaction.Result> results) {
            return results.stream()
                    .mapToLong(result -> Limits.TXN_ITEM_BYTES + result.value().length)
                    .sum();
        }
    }

    /**
     * The operation was not applied and never will be.
     *
     * @param retryable whether the same request may succeed later
     * @param message a human-readable description
     * @param version for VERSION_MISMATCH and CONDITION_FAILED, the current version, or 0 if the key has no value
     * @param leader set only for NOT_LEADER
     * @param missing set only for FORBIDDEN
     * @param item the condition or operation that failed a transaction
     */
    record NotApplied(
            Reason reason,
            boolean retryable,
            String message,
            long version,
            @Nullable Leader leader,
            @Nullable MissingPermission missing,
            @Nullable FailedItem item,
            ReceiptState receipt)
            implements Outcome {
        public NotApplied(Reason reason, boolean retryable, String message, long version, @Nullable Leader leader) {
            this(reason, retryable, message, version, leader, null, null, ReceiptState.UNREAD);
        }

        public NotApplied(Reason reason, boolean retryable, String message) {
            this(reason, retryable, message, 0, null);
        }

        public static NotApplied forbidden(String message, MissingPermission missing) {
            return new NotApplied(Reason.FORBIDDEN, false, message, 0, null, missing, null, ReceiptState.UNREAD);
        }

        /** Fails a transaction because of one of its conditions or operations. */
        public static NotApplied at(FailedItem item, Reason reason, String message, long version) {
            return new NotApplied(reason, false, message, version, null, null, item, ReceiptState.UNREAD);
        }

        /** Present if a transaction was evaluated. */
        public OptionalInt index() {
            return item == null ? OptionalInt.empty() : OptionalInt.of(item.index());
        }

        public NotApplied with(ReceiptState state) {
            return new NotApplied(reason, retryable, message, version, leader, missing, item, state);
        }

        /** The outcome of a request that an earlier attempt may have applied. */
        public Unknown unsettled() {
            return new Unknown(
                    reason, message + "; an earlier attempt with this idempotency key may have been applied", this);
        }

        public static NotApplied reusedKey(String idempotencyKey) {
            return new NotApplied(
                    Reason.IDEMPOTENCY_KEY_REUSED,
                    false,
                    "the idempotency key '" + idempotencyKey
                            + "' belongs to an earlier, different request; use a new key for each request");
        }

        /** Rejects a write on a follower in single-leader mode. */
        public static NotApplied notLeader(String node, Leader leader) {
            return new NotApplied(
                    Reason.NOT_LEADER,
                    true,
                    "node " + node + " is a follower; send writes to the leader, " + leader.name(),
                    0,
                    leader);
        }

        /** Rejects a write whose condition is not met. */
        public static NotApplied mismatch(long version) {
            return new NotApplied(
                    Reason.VERSION_MISMATCH,
                    false,
                    version == 0
                            ? "the write's condition is not met: the key has no value"
                            : "the write's condition is not met: the key's current version is "
                                    + Long.toUnsignedString(version),
                    version,
                    null);
        }
    }

    /**
     * @param index its position among the conditions, or among the operations
     * @param key null for a Redis command, and from an earlier release
     * @param expiresAtMillis of a counter that would leave its bounds; 0 for none
     */
    record FailedItem(int index, @Nullable Key key, long expiresAtMillis) {}

    /** What an error shows about the earlier attempts of a request with an idempotency key. */
    enum ReceiptState {
        UNREAD,
        /** None was applied. */
        ABSENT,
        /** One had this error. */
        REPLAYED
    }

    /**
     * The leader in single-leader mode.
     *
     * @param address the leader's address as known to the rejecting node
     */
    record Leader(String name, String address) {}

    record MissingPermission(String identity, String permission) {}

    /**
     * The write may have been applied, or may still be applied later. Also used for a read if too few replicas respond
     * in time.
     *
     * @param refusal set if only an earlier attempt with the same idempotency key may have been applied
     */
    record Unknown(Reason reason, String message, @Nullable NotApplied refusal) implements Outcome {
        public Unknown(Reason reason, String message) {
            this(reason, message, null);
        }

        /** Says for a write what the outcome means. */
        public static Unknown of(Reason reason, String cause, boolean write) {
            return new Unknown(reason, write ? cause + "; the write may have been applied" : cause);
        }
    }

    /**
     * One version of a key. A tombstone is marked as deleted and has no bytes.
     *
     * @param buffer the buffer into which the record was read; must not be modified
     * @param offset offset of the value in the buffer
     * @param length length of the value
     * @param expiresAtMillis expiry in Unix milliseconds; 0 for no expiry
     */
    record Version(
            long version,
            byte[] buffer,
            int offset,
            int length,
            boolean deleted,
            long expiresAtMillis,
            ValueType type) {
        /** @param value must not be modified */
        public Version(long version, byte[] value, boolean deleted) {
            this(version, value, deleted, 0);
        }

        public Version(long version, byte[] value, boolean deleted, long expiresAtMillis) {
            this(version, value, 0, value.length, deleted, expiresAtMillis, ValueType.STRING);
        }

        /** @param value must not be modified */
        public Version with(byte[] value, ValueType newType) {
            return new Version(version, value, 0, value.length, deleted, expiresAtMillis, newType);
        }

        /** Returns the value, which may be the backing array and must not be modified. */
        public byte[] value() {
            return length == buffer.length ? buffer : Arrays.copyOfRange(buffer, offset, offset + length);
        }
    }

    /**
     * Response metadata: the coordinator's name, the consistency level used, the number of replicas that responded, and
     * the coordinator's ring epoch.
     */
    record ServingInfo(String node, ConsistencyLevel level, int replicas, long ringEpoch) {}
}
