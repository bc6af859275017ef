package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.TxnCondition;
import io.kvcluster.proto.kv.TxnDelete;
import io.kvcluster.proto.kv.TxnExpire;
import io.kvcluster.proto.kv.TxnGet;
import io.kvcluster.proto.kv.TxnIncrement;
import io.kvcluster.proto.kv.TxnOperation;
import io.kvcluster.proto.kv.TxnPut;
import io.kvcluster.proto.kv.TxnRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/**
 * Conditions and operations that take effect atomically; see {@link KvClient#txn}. They can use up to 128 keys. A
 * transaction is immutable, and can be sent more than once.
 */
public final class Txn {
    private final TxnRequest request;

    /** The positions of the conditions that stand for a lock. */
    private final Set<Integer> locks;

    private Txn(TxnRequest request, Set<Integer> locks) {
        this.request = request;
        this.locks = Set.copyOf(locks);
    }

    /** Returns an empty builder. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that starts with the conditions and operations of this transaction. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.request.mergeFrom(request);
        builder.locks.addAll(locks);
        return builder;
    }

    boolean requiresLock(int condition) {
        return locks.contains(condition);
    }

    ByteString firstKey() {
        return request.getOperations(0).getKey();
    }

    boolean writes() {
        return !request.getOperationsList().stream().allMatch(TxnOperation::hasGet);
    }

    TxnRequest.Builder request() {
        return request.toBuilder();
    }

    /** @param write a put or a delete */
    static Txn of(Object write) {
        return switch (write) {
            case PutRequest put
            when put.getExpiresAtMillis() != 0 ->
                throw new IllegalArgumentException(
                        "a put with an expiry time cannot be idempotent; give it a TTL instead");
            case PutRequest put ->
                builder()
                        .ifRequired(put.getKey(), put.hasIfVersion(), put.getIfVersion(), put.getIfExists())
                        .add(
                                put.getKey(),
                                TxnOperation.newBuilder()
                                        .setPut(TxnPut.newBuilder()
                                                .setValue(put.getValue())
                                                .setTtlMillis(put.getTtlMillis())))
                        .build();
            case DeleteRequest delete ->
                builder()
                        .ifRequired(delete.getKey(), delete.hasIfVersion(), delete.getIfVersion(), delete.getIfExists())
                        .delete(delete.getKey())
                        .build();
            default -> throw new IllegalArgumentException("not a write: " + write.getClass());
        };
    }

    /**
     * Collects conditions, which are all checked first, and operations, which then run in order. Each operation has one {@link
     * TxnResult}. Methods that take a TTL throw {@link IllegalArgumentException} if it is out of range.
     */
    public static final class Builder {
        private final TxnRequest.Builder request = TxnRequest.newBuilder();
        private final Set<Integer> locks = new HashSet<>();

        private Builder() {}

        /** Requires this version from an earlier response; 0 requires that the key has no value. */
        public Builder ifVersion(ByteString key, long version) {
            return add(key, TxnCondition.newBuilder().setVersion(version));
        }

        /** Requires that the key has a value. */
        public Builder ifPresent(ByteString key) {
            return add(key, TxnCondition.newBuilder().setExists(true));
        }

        /** Requires that the key has no value. */
        public Builder ifAbsent(ByteString key) {
            return add(key, TxnCondition.newBuilder().setExists(false));
        }

        /** Requires that the key has exactly this value. */
        public Builder ifValue(ByteString key, ByteString value) {
            return add(key, TxnCondition.newBuilder().setValue(value));
        }

        /**
         * Requires that the cluster still grants this lock when the transaction commits. Otherwise the outcome is {@link
         * TxnOutcome.NotApplied}, with the reason {@link ClientReason#LOCK_LOST}.
         */
        public Builder ifHeld(KvLock lock) {
            return ifHeld(lock.key(), lock.value());
        }

        /** Like {@link #ifHeld(KvLock)}, with the {@link KvLock#key} and {@link KvLock#value} of another process's lock. */
        public Builder ifHeld(ByteString key, ByteString value) {
            locks.add(request.getConditionsCount());
            return ifValue(key, value);
        }

        /** Reads the key, including the effect of earlier operations. */
        public Builder get(ByteString key) {
            return add(key, TxnOperation.newBuilder().setGet(TxnGet.getDefaultInstance()));
        }

        /** Writes a value that never expires. */
        public Builder put(ByteString key, ByteString value) {
            return put(key, value, Duration.ZERO);
        }

        /** Writes a value with this time to live, or with zero for no expiry. */
        public Builder put(ByteString key, ByteString value, Duration ttl) {
            return put(key, ValueType.STRING, value, ttl);
        }

        /** Writes a value of any type, with this time to live or with zero for no expiry. */
        public Builder put(ByteString key, ValueType type, ByteString value, Duration ttl) {
            return add(key, type, value, TxnPut.newBuilder().setTtlMillis(RequestOptions.ttlMillis(ttl)));
        }

        /** Writes a value of any type that expires at an absolute time, for example one from a {@link Reading}. */
        public Builder putUntil(ByteString key, ValueType type, ByteString value, Instant expiresAt) {
            return add(
                    key,
                    type,
                    value,
                    TxnPut.newBuilder().setTtlMillis(1).setExpiresAtMillis(Math.max(1, expiresAt.toEpochMilli())));
        }

        /** Writes a value that has the expiry time of the current one. */
        public Builder putKeepingTtl(ByteString key, ByteString value) {
            return add(key, ValueType.STRING, value, TxnPut.newBuilder().setKeepTtl(true));
        }

        /** Deletes the key. */
        public Builder delete(ByteString key) {
            return add(key, TxnOperation.newBuilder().setDelete(TxnDelete.getDefaultInstance()));
        }

        /** Changes a counter. A key without a value counts as 0. */
        public Builder increment(ByteString key, Increment increment) {
            return add(
                    key,
                    TxnOperation.newBuilder()
                            .setIncrement(TxnIncrement.newBuilder()
                                    .setBy(increment.amount())
                                    .setMin(increment.min())
                                    .setMax(increment.max())
                                    .setTtlMillis(RequestOptions.ttlMillis(increment.ttl()))));
        }

        /** Gives the key's value a new version and a new time to live, from 1 ms to 3650 days. Does nothing if there is no value. */
        public Builder expire(ByteString key, Duration ttl) {
            if (ttl.isZero()) {
                throw new IllegalArgumentException(
                        "ttl is 0, but must be at least 1 ms; use persist to remove the expiry");
            }
            return add(
                    key,
                    TxnOperation.newBuilder()
                            .setExpire(TxnExpire.newBuilder().setTtlMillis(RequestOptions.ttlMillis(ttl))));
        }

        /** Like {@link #expire}, but removes the expiry. */
        public Builder persist(ByteString key) {
            return add(
                    key,
                    TxnOperation.newBuilder().setExpire(TxnExpire.newBuilder().setPersist(true)));
        }

        /** @throws IllegalStateException if no operation was added */
        public Txn build() {
            if (request.getOperationsCount() == 0) {
                throw new IllegalStateException("the transaction has no operation, but must have at least one");
            }
            return new Txn(request.build(), locks);
        }

        private Builder ifRequired(ByteString key, boolean hasVersion, long version, boolean exists) {
            if (hasVersion) {
                return ifVersion(key, version);
            }
            return exists ? ifPresent(key) : this;
        }

        private Builder add(ByteString key, ValueType type, ByteString value, TxnPut.Builder expiry) {
            return add(
                    key,
                    TxnOperation.newBuilder()
                            .setPut(expiry.setValueType(type.wire()).setValue(value)));
        }

        private Builder add(ByteString key, TxnCondition.Builder condition) {
            request.addConditions(condition.setKey(key));
            return this;
        }

        private Builder add(ByteString key, TxnOperation.Builder operation) {
            request.addOperations(operation.setKey(key));
            return this;
        }
    }
}
