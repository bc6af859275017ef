package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.access.Caller;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.BatchExecution;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.ValuePageRead;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.wire.RequestCodec;
import io.kvcluster.node.wire.RequestRules;
import io.kvcluster.node.wire.ResponseCodec;
import io.kvcluster.node.wire.TxnCodec;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.node.wire.WatchCodec;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.BatchResponse;
import io.kvcluster.proto.kv.BatchResult;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.FindKeysResponse;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.ListKeysResponse;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.StoredRecord;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.kv.TxnResponse;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import io.kvcluster.proto.kv.WriteResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Implements KvService except sessions. Runs on transport threads and must not block. {@link AdmissionInterceptor} converts
 * exceptions to error responses.
 */
final class GrpcKv extends KvServiceGrpc.KvServiceImplBase {
    private static final int MAX_KEY_BYTES_IN_TRAILERS = 1024;

    private final Function<Caller, RpcBackend> backends;
    private final EventLoops eventLoops;
    private final Deadlines deadlines;

    GrpcKv(RpcBackend backend, Deadlines deadlines, EventLoops eventLoops) {
        this.backends = backend::forCaller;
        this.eventLoops = eventLoops;
        this.deadlines = deadlines;
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> client) {
        Command.Get get = RequestCodec.decode(request, deadline(), false);
        backend().keys().handle(get, outcome -> respondToRead(outcome, request.getRingEpoch(), client));
    }

    @Override
    public void put(PutRequest request, StreamObserver<WriteResponse> client) {
        Command.Put put = RequestCodec.decode(request, deadline(), false);
        backend().keys().handle(put, outcome -> respondToWrite(outcome, request.getRingEpoch(), client));
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<WriteResponse> client) {
        Command.Delete delete = RequestCodec.decode(request, deadline(), false);
        backend().keys().handle(delete, outcome -> respondToWrite(outcome, request.getRingEpoch(), client));
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
        Command.Txn txn = TxnCodec.decode(request, deadline(), false);
        backend().keys().handle(txn, outcome -> {
            switch (outcome) {
                case Outcome.Committed committed ->
                    complete(client, TxnCodec.encode(committed, request.getRingEpoch()));
                case Outcome.NotApplied refused -> fail(client, withKey(refused));
                case Outcome.Unknown unknown -> fail(client, Problem.of(unknown, !txn.isRead()));
                case Outcome.Applied _, Outcome.Read _ -> fail(client, Problem.internal(true));
            }
        });
    }

    /** A long key is omitted, because clients limit the size of the trailers. */
    private static Problem withKey(Outcome.NotApplied error) {
        Key key = error.item() == null ? null : error.item().key();
        return key == null || key.bytes().length > MAX_KEY_BYTES_IN_TRAILERS
                ? Problem.of(error)
                : Problem.of(error).with("key", Problem.BASE64URL.encodeToString(key.bytes()));
    }

    @Override
    public void batch(BatchRequest request, StreamObserver<BatchResponse> client) {
        List<Command> commands = RequestCodec.decode(request, deadline());
        GatedCall.current().reserve((long) commands.size() * RpcLimits.BATCH_OPERATION_BYTES);
        BatchExecution.start(backend().keys(), commands, GatedCall.current().memory(), outcomes -> {
            BatchResponse.Builder response = BatchResponse.newBuilder();
            outcomes.forEach(outcome -> response.addResults(result(outcome, request.getRingEpoch())));
            client.onNext(response.build());
            client.onCompleted();
        });
    }

    @Override
    public void listKeys(ListKeysRequest request, StreamObserver<ListKeysResponse> client) {
        KeyLister.Query query = new KeyLister.Query(
                RequestRules.partition("partition", request.getPartition()),
                after(request.getAfter()),
                RequestRules.keysPerPage("limit", Integer.toUnsignedLong(request.getLimit())),
                request.getStoredRecords());
        backend().keys().list(query, response -> {
            switch (response) {
                case KeyLister.Result.Page page -> complete(client, encode(page));
                case KeyLister.Result.Refused refused -> fail(client, Problem.of(refused.error()));
            }
        });
    }

    private static ListKeysResponse encode(KeyLister.Result.Page page) {
        ListKeysResponse.Builder response = ListKeysResponse.newBuilder()
                .setLast(page.last())
                .setRingEpoch(page.ringEpoch())
                .setStoreId(page.source().storeId())
                .setChangedEpoch(page.source().changedEpoch())
                .setLeader(page.source().leader())
                .setSuspect(page.source().suspect());
        page.keys().forEach(key -> response.addKeys(UnsafeByteOperations.unsafeWrap(key.bytes())));
        page.records().forEach(record -> response.addRecords(encode(record)));
        return response.build();
    }

    private static StoredRecord encode(KeyLister.StoredRecord record) {
        StoredRecord.Builder encoded = StoredRecord.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(record.key().bytes()))
                .setVersion(record.version())
                .setHasSiblings(record.hasSiblings())
                .setUnreadable(record.unreadable())
                .setUnappliedVersion(record.unappliedVersion());
        Outcome.Version value = record.value();
        if (value != null) {
            encoded.setValue(UnsafeByteOperations.unsafeWrap(value.buffer(), value.offset(), value.length()))
                    .setExpiresAtMillis(value.expiresAtMillis())
                    .setValueType(ValueTypes.encode(value.type()));
        }
        return encoded.build();
    }

    @Override
    public void findKeys(FindKeysRequest request, StreamObserver<FindKeysResponse> client) {
        KeyFinder.Query query = new KeyFinder.Query(
                RequestRules.prefix("prefix", request.getPrefix().toByteArray()),
                after(request.getAfter()),
                RequestRules.keysPerPage("limit", Integer.toUnsignedLong(request.getLimit())),
                deadline());
        if (request.getValues()) {
            findValues(query, RequestRules.requestId(request.getRequestId()), client);
            return;
        }
        backend().keys().find(query, answer -> {
            switch (answer) {
                case KeyFinder.Result.Page page -> {
                    FindKeysResponse.Builder response =
                            FindKeysResponse.newBuilder().setRingEpoch(page.ringEpoch());
                    page.keys().forEach(key -> response.addKeys(UnsafeByteOperations.unsafeWrap(key.bytes())));
                    page.next().ifPresent(next -> response.setNext(UnsafeByteOperations.unsafeWrap(next.bytes())));
                    complete(client, response.build());
                }
                case KeyFinder.Result.Refused refused -> fail(client, Problem.of(refused.error()));
            }
        });
    }

    private void findValues(KeyFinder.Query query, String requestId, StreamObserver<FindKeysResponse> client) {
        MemoryLease memory = GatedCall.current().memory();
        RpcBackend backend = backend();
        ValuePageRead.start(backend.keys(), backend.keys(), query, requestId, memory, result -> {
            switch (result) {
                case ValuePageRead.Result.Page page -> complete(client, encodeValues(page));
                case ValuePageRead.Result.Failed failed -> fail(client, failed.problem());
            }
        });
    }

    private static FindKeysResponse encodeValues(ValuePageRead.Result.Page page) {
        FindKeysResponse.Builder response =
                FindKeysResponse.newBuilder().setRingEpoch(page.ringEpoch()).setIncludesValues(true);
        page.items().forEach(item -> response.addItems(ResponseCodec.encode(item.key(), item.read())));
        page.next().ifPresent(next -> response.setNext(UnsafeByteOperations.unsafeWrap(next.bytes())));
        return response.build();
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> client) {
        KeyWatcher.Query query = WatchCodec.decode(request);
        new GrpcWatch(
                        (ServerCallStreamObserver<WatchResponse>) client,
                        eventLoops.current(),
                        GatedCall.current().gate().beginWatch(),
                        !request.getOmitValues())
                .start(backend().keys(), query);
    }

    private static Optional<Key> after(ByteString key) {
        return key.isEmpty() ? Optional.empty() : Optional.of(RequestRules.key("after", key.toByteArray()));
    }

    /** Returns the backend that checks the permissions of the current call's caller. */
    private RpcBackend backend() {
        return backends.apply(AccessInterceptor.caller());
    }

    private long deadline() {
        Deadline deadline = Context.current().getDeadline();
        return deadline == null
                ? deadlines.defaultDeadline()
                : deadlines.fromTimeout(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    private static void respondToRead(Outcome outcome, long callerEpoch, StreamObserver<GetResponse> client) {
        switch (outcome) {
            case Outcome.Read read ->
                ResponseCodec.newestLiveVersion(read)
                        .ifPresentOrElse(
                                shown -> complete(client, ResponseCodec.encode(read, shown, callerEpoch)),
                                () -> fail(client, Problem.notFound(read, callerEpoch)));
            case Outcome.NotApplied refused -> fail(client, Problem.of(refused));
            case Outcome.Unknown unknown -> fail(client, Problem.of(unknown, false));
            case Outcome.Applied _, Outcome.Committed _ -> fail(client, Problem.internal(false));
        }
    }

    private static void respondToWrite(Outcome outcome, long callerEpoch, StreamObserver<WriteResponse> client) {
        switch (outcome) {
            case Outcome.Applied applied -> complete(client, ResponseCodec.encode(applied, callerEpoch));
            case Outcome.NotApplied refused -> fail(client, Problem.of(refused));
            case Outcome.Unknown unknown -> fail(client, Problem.of(unknown, true));
            case Outcome.Read _, Outcome.Committed _ -> fail(client, Problem.internal(true));
        }
    }

    private static BatchResult result(Outcome outcome, long callerEpoch) {
        BatchResult.Builder result = BatchResult.newBuilder();
        return switch (outcome) {
            case Outcome.Applied applied ->
                result.setWritten(ResponseCodec.encode(applied, callerEpoch)).build();
            case Outcome.Read read ->
                ResponseCodec.newestLiveVersion(read)
                        .map(shown -> result.setGot(ResponseCodec.encode(read, shown, callerEpoch)))
                        .orElseGet(() -> result.setFailure(ResponseCodec.notFound(read, callerEpoch)))
                        .build();
            case Outcome.NotApplied refused ->
                result.setFailure(ResponseCodec.encode(refused)).build();
            case Outcome.Unknown unknown ->
                result.setFailure(ResponseCodec.encode(unknown)).build();
            case Outcome.Committed _ -> throw new IllegalArgumentException("a batch has no transactions");
        };
    }

    private static <A> void complete(StreamObserver<A> client, A response) {
        client.onNext(response);
        client.onCompleted();
    }

    private static void fail(StreamObserver<?> client, Problem problem) {
        client.onError(GrpcProblems.exception(problem));
    }
}
