package io.kvcluster.node.wire;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.TxnRequest;

/** Encodes and decodes session messages, which wrap the unary messages with a correlation ID. */
public final class SessionCodec {
    private SessionCodec() {}

    /**
     * @param deadlineNanos deadline on the environment's monotonic clock
     * @throws InvalidRequestException if the operation is invalid
     */
    public static Command decode(SessionRequest request, long deadlineNanos) {
        return switch (request.getOperationCase()) {
            case GET -> RequestCodec.decode(request.getGet(), deadlineNanos, false);
            case PUT -> RequestCodec.decode(request.getPut(), deadlineNanos, false);
            case DELETE -> RequestCodec.decode(request.getDelete(), deadlineNanos, false);
            case TXN -> TxnCodec.decode(request.getTxn(), deadlineNanos, false);
            case OPERATION_NOT_SET ->
                throw new InvalidRequest(
                                Reason.INVALID_OPERATION,
                                "operation",
                                "",
                                "get, put, delete or txn",
                                "request " + request.getId() + " has no operation; it must be get, put, delete or txn")
                        .toException();
        };
    }

    /** Returns the size in bytes for admission control: key, value and a fixed overhead. */
    public static long size(SessionRequest request) {
        return switch (request.getOperationCase()) {
            case GET -> REQUEST_BYTES + request.getGet().getKey().size();
            case PUT ->
                REQUEST_BYTES
                        + (long) request.getPut().getKey().size()
                        + request.getPut().getValue().size();
            case DELETE -> REQUEST_BYTES + request.getDelete().getKey().size();
            case TXN -> {
                TxnRequest txn = request.getTxn();
                yield REQUEST_BYTES
                        + Limits.TXN_ITEM_BYTES * (txn.getConditionsCount() + txn.getOperationsCount())
                        + txn.getSerializedSize();
            }
            case OPERATION_NOT_SET -> REQUEST_BYTES;
        };
    }

    /** Returns the caller's ring epoch, or 0 for none. */
    public static long callerEpoch(SessionRequest request) {
        return switch (request.getOperationCase()) {
            case GET -> request.getGet().getRingEpoch();
            case PUT -> request.getPut().getRingEpoch();
            case DELETE -> request.getDelete().getRingEpoch();
            case TXN -> request.getTxn().getRingEpoch();
            case OPERATION_NOT_SET -> 0;
        };
    }

    /** @param read see {@link Command#isRead} */
    public static SessionAnswer encode(long id, Outcome outcome, long callerEpoch, boolean read) {
        SessionAnswer.Builder response = SessionAnswer.newBuilder().setId(id);
        return switch (outcome) {
            case Outcome.Applied applied ->
                response.setWritten(ResponseCodec.encode(applied, callerEpoch)).build();
            case Outcome.Committed committed ->
                response.setTxn(TxnCodec.encode(committed, callerEpoch)).build();
            case Outcome.Read found ->
                ResponseCodec.newestLiveVersion(found)
                        .map(shown -> response.setGot(ResponseCodec.encode(found, shown, callerEpoch)))
                        .orElseGet(() -> response.setFailure(ResponseCodec.notFound(found, callerEpoch)))
                        .build();
            case Outcome.NotApplied refused ->
                response.setFailure(ResponseCodec.encode(refused)).build();
            case Outcome.Unknown unknown ->
                response.setFailure(
                                read
                                        ? ResponseCodec.encode(unknown).toBuilder()
                                                .setRetryable(true)
                                                .build()
                                        : ResponseCodec.encode(unknown))
                        .build();
        };
    }

    /** Refuses a request that was not decoded. See {@link Command#refusedEarly}. */
    public static SessionAnswer refusal(SessionRequest request, Outcome.NotApplied error) {
        TxnRequest txn = request.getTxn();
        boolean hasCallersKey = !txn.getIdempotencyKey().isEmpty() && txn.getSequence() == 0;
        return encode(request.getId(), hasCallersKey ? error.unsettled() : error, 0, false);
    }

    public static SessionAnswer refusal(long id, InvalidRequestException refused) {
        InvalidRequest refusal = refused.error();
        return SessionAnswer.newBuilder()
                .setId(id)
                .setFailure(Failure.newBuilder()
                        .setReason(Reasons.encode(refusal.reason()))
                        .setMessage(refusal.message())
                        .setNotApplied(true))
                .build();
    }

    private static final long REQUEST_BYTES = 64;
}
