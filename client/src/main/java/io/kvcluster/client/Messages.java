package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.kvcluster.proto.kv.BatchDelete;
import io.kvcluster.proto.kv.BatchGet;
import io.kvcluster.proto.kv.BatchOperation;
import io.kvcluster.proto.kv.BatchPut;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.TxnResponse;
import io.kvcluster.proto.kv.WriteResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/** Translates between the client's requests and outcomes and their protobuf form. */
final class Messages {
    private Messages() {}

    static GetRequest get(ByteString key, RequestOptions options, long epoch) {
        return GetRequest.newBuilder()
                .setKey(key)
                .setConsistency(options.level().wire())
                .setRingEpoch(epoch)
                .build();
    }

    static PutRequest put(ByteString key, ByteString value, RequestOptions options, long epoch) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(value)
                .setConsistency(options.level().wire())
                .setRingEpoch(epoch)
                .setContext(options.context())
                .setTtlMillis(RequestOptions.ttlMillis(options.ttl()))
                .setReplication(options.replication().wire())
                .build();
    }

    /** Also sets the remaining time as the TTL, which the API requires. */
    static PutRequest withExpiry(Instant expiresAt, PutRequest put) {
        long millis = Math.max(1, expiresAt.toEpochMilli());
        return put.toBuilder()
                .setExpiresAtMillis(millis)
                .setTtlMillis(
                        Math.min(Math.max(1, millis - System.currentTimeMillis()), RequestOptions.MAX_TTL.toMillis()))
                .build();
    }

    /** @param write a put or a delete */
    @SuppressWarnings("unchecked") // each branch returns the type that it matched
    static <Q> Q forwardingToLeader(Q write) {
        return (Q)
                switch (write) {
                    case PutRequest put ->
                        put.toBuilder().setForwardToLeader(true).build();
                    case DeleteRequest delete ->
                        delete.toBuilder().setForwardToLeader(true).build();
                    default -> throw new IllegalArgumentException("not a write: " + write.getClass());
                };
    }

    static DeleteRequest delete(ByteString key, RequestOptions options, long epoch) {
        return DeleteRequest.newBuilder()
                .setKey(key)
                .setConsistency(options.level().wire())
                .setRingEpoch(epoch)
                .setContext(options.context())
                .setReplication(options.replication().wire())
                .build();
    }

    static PutRequest putIf(Condition condition, PutRequest put) {
        PutRequest.Builder request = put.toBuilder();
        OptionalLong version = expectedVersion(condition);
        return version.isPresent()
                ? request.setIfVersion(version.getAsLong()).build()
                : request.setIfExists(true).build();
    }

    static DeleteRequest deleteIf(Condition condition, DeleteRequest delete) {
        DeleteRequest.Builder request = delete.toBuilder();
        OptionalLong version = expectedVersion(condition);
        return version.isPresent()
                ? request.setIfVersion(version.getAsLong()).build()
                : request.setIfExists(true).build();
    }

    static BatchOperation item(BatchItem item) {
        BatchOperation.Builder operation = BatchOperation.newBuilder();
        return switch (item) {
            case BatchItem.Get(ByteString key) ->
                operation.setGet(BatchGet.newBuilder().setKey(key)).build();
            case BatchItem.Put(ByteString key, ByteString value, ByteString context, Duration ttl) ->
                operation
                        .setPut(BatchPut.newBuilder()
                                .setKey(key)
                                .setValue(value)
                                .setContext(context)
                                .setTtlMillis(RequestOptions.ttlMillis(ttl)))
                        .build();
            case BatchItem.Delete(ByteString key, ByteString context) ->
                operation
                        .setDelete(BatchDelete.newBuilder().setKey(key).setContext(context))
                        .build();
            case BatchItem.If(Condition condition, BatchItem write) -> itemIf(condition, item(write));
        };
    }

    private static BatchOperation itemIf(Condition condition, BatchOperation write) {
        BatchOperation.Builder operation = write.toBuilder();
        OptionalLong version = expectedVersion(condition);
        if (write.hasPut()) {
            BatchPut.Builder put = operation.getPutBuilder();
            version.ifPresentOrElse(put::setIfVersion, () -> put.setIfExists(true));
        } else {
            BatchDelete.Builder delete = operation.getDeleteBuilder();
            version.ifPresentOrElse(delete::setIfVersion, () -> delete.setIfExists(true));
        }
        return operation.build();
    }

    /** Returns the required version (0 for no value), or empty if any value satisfies the condition. */
    private static OptionalLong expectedVersion(Condition condition) {
        return switch (condition) {
            case Condition.Version(long version) -> OptionalLong.of(version);
            case Condition.Absent unused -> OptionalLong.of(0);
            case Condition.Present unused -> OptionalLong.empty();
        };
    }

    static GetOutcome found(GetResponse response) {
        List<GetOutcome.Sibling> siblings = response.getSiblingsList().stream()
                .map(sibling -> new GetOutcome.Sibling(sibling.getValue(), sibling.getVersion(), sibling.getDeleted()))
                .toList();
        return new GetOutcome.Found(
                response.getValue(),
                response.getVersion(),
                response.getContext(),
                siblings,
                servedBy(response.getServedBy()));
    }

    /** Returns empty for an event type of a later release. */
    static Optional<WatchEvent> watchEvent(io.kvcluster.proto.kv.WatchEvent event) {
        return Optional.ofNullable(
                switch (event.getEventCase()) {
                    case PUT ->
                        new WatchEvent.Put(
                                event.getPut().getKey(),
                                Reading.of(event.getPut().getValue()));
                    case DELETE ->
                        new WatchEvent.Delete(
                                event.getDelete().getKey(), event.getDelete().getVersion());
                    case RESET -> new WatchEvent.Reset(event.getReset().getToken());
                    case SYNCED -> new WatchEvent.Synced(event.getSynced().getToken());
                    case PROGRESS -> new WatchEvent.Progress(event.getProgress().getToken());
                    case EVENT_NOT_SET -> null;
                });
    }

    static WriteOutcome applied(WriteResponse response) {
        return new WriteOutcome.Applied(response.getVersion(), response.getContext(), servedBy(response.getServedBy()));
    }

    static GetOutcome readFailure(CallFailure failure) {
        return failure.isNotFound()
                ? new GetOutcome.NotFound(failure.context())
                : new GetOutcome.Failed(failure.reason(), failure.message(), failure.retryable());
    }

    static WriteOutcome writeFailure(CallFailure failure) {
        return failure.nothingApplied()
                ? new WriteOutcome.NotApplied(failure.reason(), failure.message(), failure.retryable())
                : new WriteOutcome.Unknown(failure.reason(), failure.message());
    }

    static ConditionalOutcome conditionalWriteFailure(CallFailure failure) {
        return failure.isMismatch()
                ? new ConditionalOutcome.Mismatch(failure.version())
                : new ConditionalOutcome.Ended(writeFailure(failure));
    }

    static TxnOutcome applied(TxnResponse response) {
        List<TxnResult> results = response.getResultsList().stream()
                .map(result -> new TxnResult(
                        result.getFound(),
                        result.getValue(),
                        result.getVersion(),
                        Reading.instant(result.getExpiresAtMillis()),
                        ValueType.of(result.getValueType())))
                .toList();
        return new OutcomeDetails(response.getReplayed(), Optional.empty(), null)
                .attachTo(new TxnOutcome.Applied(response.getVersion(), results, servedBy(response.getServedBy())));
    }

    static TxnOutcome txnFailure(Txn txn, CallFailure failure) {
        OutcomeDetails details =
                new OutcomeDetails(failure.receipt() == CallFailure.Receipt.REPLAYED, failure.expiresAt(), null);
        if (failure.reason().equals(Reason.CONDITION_FAILED.name())) {
            int index = failure.index().orElse(0);
            return details.attachTo(
                    txn.requiresLock(index)
                            ? new TxnOutcome.NotApplied(
                                    ClientReason.LOCK_LOST.name(),
                                    "the lock is no longer held, because it was released, has expired or was overwritten",
                                    false,
                                    OptionalInt.empty())
                            : new TxnOutcome.Mismatch(index, failure.version()));
        }
        return failure.nothingApplied() || !txn.writes()
                ? details.attachTo(new TxnOutcome.NotApplied(
                        failure.reason(), failure.message(), failure.retryable(), failure.index()))
                : new TxnOutcome.Unknown(failure.reason(), failure.message());
    }

    /** The outcome of a put or a delete that ran as a transaction. */
    static <O> O asWrite(TxnOutcome outcome, Function<WriteOutcome, O> ended, Function<CallFailure, O> failed) {
        OutcomeDetails details = OutcomeDetails.of(outcome);
        return details.attachTo(
                switch (outcome) {
                    case TxnOutcome.Applied applied ->
                        ended.apply(details.attachTo(
                                new WriteOutcome.Applied(applied.version(), ByteString.EMPTY, applied.servedBy())));
                    case TxnOutcome.Mismatch mismatch ->
                        failed.apply(CallFailure.of(Failure.newBuilder()
                                .setReason(Reason.VERSION_MISMATCH)
                                .setNotApplied(true)
                                .setVersion(mismatch.version())
                                .build()));
                    case TxnOutcome.NotApplied error ->
                        ended.apply(new WriteOutcome.NotApplied(error.reason(), error.message(), error.retryable()));
                    case TxnOutcome.Unknown unknown ->
                        ended.apply(new WriteOutcome.Unknown(unknown.reason(), unknown.message()));
                });
    }

    private static ServedBy servedBy(io.kvcluster.proto.kv.ServedBy served) {
        return new ServedBy(served.getNode(), Level.of(served.getConsistency()), served.getReplicas());
    }
}
