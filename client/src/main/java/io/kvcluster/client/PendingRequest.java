package io.kvcluster.client;

import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionRequest;
import java.util.function.Consumer;

/** A session request that is queued or awaiting its response. */
final class PendingRequest {
    final SessionRequest.Builder request;
    final SessionAnswer.OutcomeCase expected;
    final long deadline;
    private final Consumer<UnaryCall.Answer<Object>> then;

    /** @param deadline in nanoseconds on the client's monotonic clock */
    PendingRequest(
            SessionRequest.Builder request,
            SessionAnswer.OutcomeCase expected,
            long deadline,
            Consumer<UnaryCall.Answer<Object>> then) {
        this.request = request;
        this.expected = expected;
        this.deadline = deadline;
        this.then = then;
    }

    void got(Object response, Node node) {
        node.ended(true);
        then.accept(new UnaryCall.Answer.Got<>(response, node));
    }

    void missed(CallFailure failure, Node node) {
        node.ended(!failure.nodeSuspect());
        then.accept(new UnaryCall.Answer.Missed<>(failure, node));
    }
}
