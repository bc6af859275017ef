package io.kvcluster.client;

import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionRequest;
import java.util.function.Consumer;

/** A session request that is queued or awaiting its response. */
final class PendingRequest {
    final SessionRequest.Builder request;
    final SessionAnswer.OutcomeCase expected;
    final long deadline;
    private final Consumer<UnaryCall.CallResult<Object>> callback;

    /** @param deadline in nanoseconds on the client's monotonic clock */
    PendingRequest(
            SessionRequest.Builder request,
            SessionAnswer.OutcomeCase expected,
            long deadline,
            Consumer<UnaryCall.CallResult<Object>> callback) {
        this.request = request;
        this.expected = expected;
        this.deadline = deadline;
        this.callback = callback;
    }

    void complete(Object response, Node node) {
        node.onRequestFinished(true);
        callback.accept(new UnaryCall.CallResult.Success<>(response, node));
    }

    void fail(CallFailure failure, Node node) {
        node.onRequestFinished(!failure.nodeSuspect());
        callback.accept(new UnaryCall.CallResult.Failed<>(failure, node));
    }
}
