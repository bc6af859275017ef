package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;

/** Receives the outcome of a request. Exactly one method is called, on the loop that sent the request. */
public interface PeerResponseListener {
    /** Called with a successful response, never with a rejection. */
    void onResponse(PeerMessage response);

    void onFailure(PeerFailure failure);

    /** Dispatches a response or rejection to {@link #onResponse} or {@link #onFailure}. */
    default void dispatch(PeerMessage message) {
        PeerStatus status = PeerRejections.status(message);
        if (status == PeerStatus.OK) {
            onResponse(message);
        } else {
            onFailure(PeerFailure.of(status));
        }
    }
}
