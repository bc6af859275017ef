package io.kvcluster.client;

import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionRequest;
import java.util.function.Consumer;

/** A session request that is queued or awaiting its response. */
final class PendingRequest {
    final SessionRequest.Builder request;
    final SessionAnswer.OutcomeCase expected;
    final long deadline;
    private final long lateFrom;
    private final Consumer<UnaryCall.CallResult<Object>> callback;

    /** @param start in nanoseconds on the client's monotonic clock */
    PendingRequest(
            SessionRequest.Builder request,
            SessionAnswer.OutcomeCase expected,
            long start,
            long timeoutNanos,
            Consumer<UnaryCall.CallResult<Object>> callback) {
        this.request = request;
        this.expected = expected;
        this.deadline = start + timeoutNanos;
        // A read attempt has only half of its operation's timeout.
        this.lateFrom = deadline - timeoutNanos / (expected == SessionAnswer.OutcomeCase.GOT ? 4 : 2);
        this.callback = callback;
    }

    /** Whether the request has waited for so long that it might time out after being sent. */
    boolean isLate(long now) {
        return now - lateFrom > 0;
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
