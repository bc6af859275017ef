package io.kvcluster.node.wire;

import static io.kvcluster.node.wire.RequestCodec.wrap;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.ValueType;
import io.kvcluster.proto.kv.TxnCondition;
import io.kvcluster.proto.kv.TxnDelete;
import io.kvcluster.proto.kv.TxnExpire;
import io.kvcluster.proto.kv.TxnGet;
import io.kvcluster.proto.kv.TxnIncrement;
import io.kvcluster.proto.kv.TxnOperation;
import io.kvcluster.proto.kv.TxnPut;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.kv.TxnResponse;
import io.kvcluster.proto.kv.TxnResult;
import java.util.List;
import java.util.stream.IntStream;

/** Converts between protobuf transactions and commands, and between their responses and outcomes. */
public final class TxnCodec {
    private TxnCodec() {}

    /**
     * @param deadlineNanos deadline on the environment's monotonic clock
     * @throws InvalidRequestException if the transaction is invalid
     */
    public static Command.Txn decode(TxnRequest request, long deadlineNanos, boolean forwarded) {
        rejectUnknownFields("transaction", request);
        TxnRules.counts(request.getConditionsCount(), request.getOperationsCount());
        Transaction txn = TxnRules.transaction(
                conditions(request),
                IntStream.range(0, request.getOperationsCount())
                        .mapToObj(i -> decode("operations[" + i + "]", request.getOperations(i), forwarded))
                        .toList());
        return withOptions(txn, request, deadlineNanos, forwarded);
    }

    /** Decodes a forwarded transaction whose operation is in its own message. */
    static Command.Txn decode(TxnRequest request, Transaction.Call call, long deadlineNanos) {
        return withOptions(new Transaction(conditions(request), List.of(call)), request, deadlineNanos, true);
    }

    private static List<Transaction.Condition> conditions(TxnRequest request) {
        return IntStream.range(0, request.getConditionsCount())
                .mapToObj(i -> decode("conditions[" + i + "]", request.getConditions(i)))
                .toList();
    }

    private static Command.Txn withOptions(Transaction txn, TxnRequest request, long deadlineNanos, boolean forwarded) {
        boolean keyed = !request.getIdempotencyKey().isEmpty()
                || request.getSequence() != 0
                || request.getFirstAttemptMillis() != 0;
        return new Command.Txn(
                keyed
                        ? txn.with(TxnRules.idempotency(
                                        "idempotency_key", request.getIdempotencyKey(), request.getSequence())
                                .firstSentAt(request.getFirstAttemptMillis()))
                        : txn,
                new RequestContext(
                        ConsistencyLevel.STRONG,
                        deadlineNanos,
                        RequestRules.requestId(request.getRequestId()),
                        forwarded,
                        null,
                        request.getForwardToLeader(),
                        ReplicationModes.decode(request.getReplication(), request.getReplicationValue())));
    }

    private static Transaction.Condition decode(String at, TxnCondition condition) {
        rejectUnknownFields(at, condition);
        Key key = RequestRules.key(at + ".key", condition.getKey().toByteArray());
        return switch (condition.getTestCase()) {
            case VERSION -> new Transaction.IfVersion(key, condition.getVersion());
            case EXISTS -> new Transaction.IfExists(key, condition.getExists());
            case VALUE -> new Transaction.IfValue(key, RequestCodec.value(at + ".value", condition.getValue()));
            case TEST_NOT_SET ->
                throw TxnRules.invalid(Reason.INVALID_BODY, at + ".test", "unset", "version, exists or value");
        };
    }

    private static Transaction.Operation decode(String at, TxnOperation operation, boolean forwarded) {
        rejectUnknownFields(
                at,
                operation,
                operation.getGet(),
                operation.getPut(),
                operation.getDelete(),
                operation.getIncrement(),
                operation.getExpire());
        Key key = RequestRules.key(at + ".key", operation.getKey().toByteArray());
        return switch (operation.getOperationCase()) {
            case GET -> new Transaction.Get(key);
            case PUT -> {
                TxnPut put = operation.getPut();
                ValueType type = ValueTypes.decode(at + ".value_type", put.getValueTypeValue());
                yield TxnRules.put(
                        key,
                        type == ValueType.STRING || forwarded
                                ? RequestCodec.value(at + ".value", put.getValue())
                                : EntriesJson.decode(
                                        at + ".value", type, put.getValue().toByteArray()),
                        type,
                        new Expiry(
                                RequestRules.ttlMillis(at + ".ttl_millis", put.getTtlMillis()),
                                RequestCodec.expiresAt(
                                        at + ".expires_at_millis", put.getExpiresAtMillis(), put.getTtlMillis())),
                        put.getKeepTtl(),
                        at + ".keep_ttl");
            }
            case DELETE -> new Transaction.Delete(key);
            case INCREMENT -> {
                TxnIncrement increment = operation.getIncrement();
                yield TxnRules.increment(
                        key,
                        increment.hasBy() ? increment.getBy() : 1,
                        increment.hasMin() ? increment.getMin() : Long.MIN_VALUE,
                        increment.hasMax() ? increment.getMax() : Long.MAX_VALUE,
                        RequestRules.ttlMillis(at + ".ttl_millis", increment.getTtlMillis()),
                        at + ".min");
            }
            case EXPIRE -> {
                TxnExpire expire = operation.getExpire();
                if (expire.getTtlMillis() == 0 && !expire.getPersist()) {
                    throw TxnRules.invalid(
                            Reason.INVALID_TTL, at + ".ttl_millis", "0", "at least 1 unless persist is true");
                }
                yield new Transaction.Expire(key, RequestRules.ttlMillis(at + ".ttl_millis", expire.getTtlMillis()));
            }
            case OPERATION_NOT_SET ->
                throw TxnRules.invalid(
                        Reason.INVALID_OPERATION, at + ".operation", "unset", "get, put, delete, increment or expire");
        };
    }

    /** A field of a later release might ask for a guarantee that this one does not give. */
    private static void rejectUnknownFields(String at, Message... messages) {
        for (Message message : messages) {
            if (message.getUnknownFields().getSerializedSize() > 0) {
                String rule = "only the fields that this release supports";
                String given = "fields " + message.getUnknownFields().asMap().keySet();
                throw new InvalidRequest(
                                Reason.NOT_BUILT,
                                at,
                                given,
                                rule,
                                at + " has the unknown " + InvalidRequest.shorten(given) + ", but must have " + rule)
                        .toException();
            }
        }
    }

    public static TxnRequest encode(Command.Txn command) {
        TxnRequest.Builder request = encodeItems(command.transaction())
                .setRequestId(command.request().requestId())
                .setForwardToLeader(command.request().forwardToLeader())
                .setReplication(ReplicationModes.encode(command.request().replication()));
        Transaction.Idempotency idempotency = command.transaction().idempotency();
        if (idempotency != null) {
            request.setIdempotencyKey(idempotency.key()).setSequence(idempotency.sequence());
        }
        return request.build();
    }

    /** Identifies the conditions and operations. Receipts store it, so it must not change between releases. */
    public static ByteString hash(Transaction txn) {
        Hasher hasher = Hashing.murmur3_128()
                .newHasher()
                .putBytes(encodeItems(txn).build().toByteArray());
        Program program = txn.program();
        if (program != null) {
            hasher.putBytes(RedisCodec.identity(program).build().toByteArray());
        }
        return wrap(hasher.hash().asBytes());
    }

    private static TxnRequest.Builder encodeItems(Transaction txn) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        txn.conditions().stream()
                .filter(condition -> !(condition instanceof Transaction.IfUnchanged))
                .forEach(condition -> encode(condition, request.addConditionsBuilder()));
        if (txn.program() == null) {
            txn.operations().forEach(operation -> encode(operation, request.addOperationsBuilder()));
        }
        return request;
    }

    private static void encode(Transaction.Condition condition, TxnCondition.Builder encoded) {
        encoded.setKey(wrap(condition.key().bytes()));
        switch (condition) {
            case Transaction.IfVersion(Key _, long version) -> encoded.setVersion(version);
            case Transaction.IfExists(Key _, boolean exists) -> encoded.setExists(exists);
            case Transaction.IfValue(Key _, byte[] value) -> encoded.setValue(wrap(value));
            case Transaction.IfUnchanged _ -> throw new IllegalArgumentException("this condition has its own message");
        }
    }

    private static void encode(Transaction.Operation operation, TxnOperation.Builder encoded) {
        encoded.setKey(wrap(operation.key().bytes()));
        switch (operation) {
            case Transaction.Get _ -> encoded.setGet(TxnGet.getDefaultInstance());
            case Transaction.Put put ->
                encoded.getPutBuilder()
                        .setValue(wrap(put.value()))
                        .setValueType(ValueTypes.encode(put.type()))
                        .setTtlMillis(put.ttlMillis())
                        .setExpiresAtMillis(put.expiresAtMillis())
                        .setKeepTtl(put.keepTtl());
            case Transaction.Delete _ -> encoded.setDelete(TxnDelete.getDefaultInstance());
            case Transaction.Increment increment ->
                encoded.getIncrementBuilder()
                        .setBy(increment.by())
                        .setMin(increment.min())
                        .setMax(increment.max())
                        .setTtlMillis(increment.ttlMillis());
            case Transaction.Expire expire
            when expire.ttlMillis() == 0 -> encoded.getExpireBuilder().setPersist(true);
            case Transaction.Expire expire -> encoded.getExpireBuilder().setTtlMillis(expire.ttlMillis());
            case Transaction.Call _ -> throw new IllegalArgumentException("a call has its own message");
        }
    }

    /** @param callerEpoch as in {@link ResponseCodec} */
    public static TxnResponse encode(Outcome.Committed committed, long callerEpoch) {
        return encode(committed.version(), committed.results())
                .setServedBy(ResponseCodec.encode(committed.servedBy(), callerEpoch))
                .setReplayed(committed.replayed())
                .build();
    }

    public static TxnResponse.Builder encode(long version, List<Transaction.Result> results) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setVersion(version);
        results.forEach(result -> response.addResults(TxnResult.newBuilder()
                .setFound(result.found())
                .setValue(wrap(result.value()))
                .setVersion(result.version())
                .setExpiresAtMillis(result.expiresAtMillis())
                .setValueType(ValueTypes.encode(result.type()))));
        return response;
    }

    static Outcome.Committed decode(TxnResponse response) {
        return new Outcome.Committed(
                response.getVersion(),
                results(response),
                ResponseCodec.decode(response.getServedBy()),
                response.getReplayed());
    }

    public static List<Transaction.Result> results(TxnResponse response) {
        return response.getResultsList().stream()
                .map(result -> new Transaction.Result(
                        result.getFound(),
                        result.getValue().toByteArray(),
                        result.getVersion(),
                        result.getExpiresAtMillis(),
                        ValueTypes.decode(result.getValueType())))
                .toList();
    }
}
