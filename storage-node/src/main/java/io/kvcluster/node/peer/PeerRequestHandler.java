package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerMessage;
import java.util.List;

/** Handles requests from peers. */
public interface PeerRequestHandler {
    /**
     * Handles the requests of one frame, in order. Called on a transport thread, one frame per link at a time. Must not
     * block; post the work to core loops. A request with ID 0 expects no response.
     */
    void handle(String fromStoreId, List<PeerMessage> requests, Responder responder);

    /** Sends responses to the requesting peer. */
    interface Responder {
        /**
         * Queues a response, which must carry the request's ID. May be called from any thread at any later time. If the
         * link has closed, the response is dropped; the sender has already seen {@link PeerFailure#LOST}.
         */
        void respond(PeerMessage.Builder response);
    }
}
