package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;

/** Receives the outcome of a request. Exactly one method is called, on the loop that sent the request. */
public interface AnswerListener {
    /** Called with a successful response, never with a rejection. */
    void answered(PeerMessage answer);

    void failed(PeerFailure why);

    /** Dispatches a response or rejection to {@link #answered} or {@link #failed}. */
    default void heard(PeerMessage message) {
        PeerStatus status = Refusals.status(message);
        if (status == PeerStatus.OK) {
            answered(message);
        } else {
            failed(PeerFailure.of(status));
        }
    }
}
