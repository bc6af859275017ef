package io.kvcluster.node.warmup;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.kv.BatchDelete;
import io.kvcluster.proto.kv.BatchGet;
import io.kvcluster.proto.kv.BatchOperation;
import io.kvcluster.proto.kv.BatchPut;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.kv.TxnGet;
import io.kvcluster.proto.kv.TxnIncrement;
import io.kvcluster.proto.kv.TxnOperation;
import io.kvcluster.proto.kv.TxnPut;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The gRPC requests of the workload: unary calls as from plain stubs, a session as from the Java client, and a watch. */
final class GrpcClient implements Client {
    private static final int BATCH = 8;
    private static final Set<Status.Code> TEMPORARY = Set.of(
            Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.ABORTED);

    private final ManagedChannel channel;
    private final StreamObserver<SessionRequests> session;

    /** The session's answers, or its error. */
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

    private long lastId;
    private int failures;

    GrpcClient(Connector connector, ScratchNode node, Keys keys) {
        channel = connector.grpc(node);
        session = KvServiceGrpc.newStub(channel)
                .session(GrpcClient.<SessionAnswers>observer(
                        answers -> received.addAll(answers.getAnswersList()), received::add));
        KvServiceGrpc.newStub(channel)
                .watch(
                        WatchRequest.newBuilder()
                                .setPrefix(bytes(keys.prefix("watched")))
                                .build(),
                        GrpcClient.<WatchResponse>observer(_ -> {}, _ -> {}));
    }

    @Override
    public void sendCommon(Keys keys) throws IOException, InterruptedException {
        for (Consistency level : List.of(Consistency.QUORUM, Consistency.STRONG)) {
            String key = keys.next(level.name());
            if (keys.oneIn(2)) {
                call(stub -> stub.put(put(key, keys.value(), level)));
                call(stub -> stub.get(get(keys.oneIn(3) ? keys.next(level.name()) : key, level)));
            } else {
                exchange(List.of(request().setPut(put(key, keys.value(), level))));
                exchange(List.of(request().setGet(get(keys.oneIn(3) ? keys.next(level.name()) : key, level))));
            }
        }
        Consistency level =
                keys.oneIn(3) ? Consistency.STRONG : keys.oneIn(2) ? Consistency.QUORUM : Consistency.EVENTUAL;
        exchange(IntStream.range(0, keys.oneIn(4) ? BATCH : 1)
                .mapToObj(_ -> keys.oneIn(2)
                        ? request().setPut(put(keys.next(level.name()), keys.value(), level))
                        : request().setGet(get(keys.next(level.name()), level)))
                .toList());
    }

    @Override
    public void sendOthers(Keys keys) throws IOException, InterruptedException {
        DeleteRequest.Builder delete = DeleteRequest.newBuilder().setConsistency(Consistency.QUORUM);
        call(stub -> stub.put(put(keys.next("watched"), keys.value(), Consistency.QUORUM)));
        call(stub -> stub.delete(delete.setKey(bytes(keys.next("watched"))).build()));
        call(stub -> stub.batch(batch(keys)));
        call(stub -> stub.txn(transaction(keys)));
        call(stub -> stub.findKeys(FindKeysRequest.newBuilder()
                .setPrefix(bytes(keys.prefix("QUORUM")))
                .setLimit(BATCH)
                .setValues(keys.oneIn(2))
                .build()));
        exchange(List.of(
                request().setTxn(transaction(keys)),
                request().setDelete(delete.setKey(bytes(keys.next("QUORUM")))),
                request().setGet(get(keys.next("QUORUM"), Consistency.LOCAL))));
    }

    @Override
    public void sendLarge(Keys keys, int bytes) throws IOException, InterruptedException {
        String key = keys.prefix("large");
        PutRequest put = put(key, "v".repeat(bytes), Consistency.QUORUM);
        if (keys.oneIn(2)) {
            call(stub -> stub.put(put));
            call(stub -> stub.get(get(key, Consistency.QUORUM)));
        } else {
            exchange(List.of(request().setPut(put)));
            exchange(List.of(request().setGet(get(key, Consistency.QUORUM))));
        }
    }

    private static PutRequest put(String key, String value, Consistency level) {
        return PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setConsistency(level)
                .build();
    }

    private static GetRequest get(String key, Consistency level) {
        return GetRequest.newBuilder().setKey(bytes(key)).setConsistency(level).build();
    }

    private static BatchRequest batch(Keys keys) {
        return BatchRequest.newBuilder()
                .setConsistency(Consistency.QUORUM)
                .addOperations(BatchOperation.newBuilder()
                        .setPut(BatchPut.newBuilder()
                                .setKey(bytes(keys.next("QUORUM")))
                                .setValue(bytes(keys.value()))))
                .addOperations(
                        BatchOperation.newBuilder().setGet(BatchGet.newBuilder().setKey(bytes(keys.next("watched")))))
                .addOperations(BatchOperation.newBuilder()
                        .setDelete(BatchDelete.newBuilder().setKey(bytes(keys.prefix("absent")))))
                .build();
    }

    private static TxnRequest transaction(Keys keys) {
        return TxnRequest.newBuilder()
                .setIdempotencyKey(keys.unique())
                .addOperations(operation(keys.next("count")).setIncrement(TxnIncrement.getDefaultInstance()))
                .addOperations(operation(keys.next("STRONG"))
                        .setPut(TxnPut.newBuilder().setValue(bytes(keys.value()))))
                .addOperations(operation(keys.prefix("unused")).setGet(TxnGet.getDefaultInstance()))
                .build();
    }

    private static TxnOperation.Builder operation(String key) {
        return TxnOperation.newBuilder().setKey(bytes(key));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private void call(Function<KvServiceGrpc.KvServiceBlockingStub, Object> call) {
        try {
            Object _ = call.apply(
                    KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (StatusRuntimeException failed) {
            if (TEMPORARY.contains(failed.getStatus().getCode())) {
                failures++;
            } else if (failed.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw failed;
            }
        }
    }

    private SessionRequest.Builder request() {
        return SessionRequest.newBuilder().setId(++lastId).setDeadlineMillis(TIMEOUT_SECONDS * 1000 / 2);
    }

    private void exchange(List<SessionRequest.Builder> requests) throws IOException, InterruptedException {
        SessionRequests.Builder message = SessionRequests.newBuilder();
        requests.forEach(message::addRequests);
        session.onNext(message.build());
        for (int i = 0; i < requests.size(); i++) {
            Object next = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (!(next instanceof SessionAnswer answer)) {
                throw new IOException("the session did not respond: " + next);
            }
            if (answer.hasFailure() && answer.getFailure().getReason() != Reason.NOT_FOUND) {
                if (answer.getFailure().getNotApplied() && !answer.getFailure().getRetryable()) {
                    throw new IOException("the session rejected a request: " + answer.getFailure());
                }
                failures++;
            }
        }
    }

    private static <T> StreamObserver<T> observer(Consumer<T> messages, Consumer<Throwable> error) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T message) {
                messages.accept(message);
            }

            @Override
            public void onError(Throwable failure) {
                error.accept(failure);
            }

            @Override
            public void onCompleted() {}
        };
    }

    @Override
    public int failures() {
        return failures;
    }

    @Override
    public void close() {
        session.onCompleted();
        channel.shutdownNow();
    }
}
