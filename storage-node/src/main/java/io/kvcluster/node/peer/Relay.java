package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;

/**
 * Passes one request on to a store that its sender cannot reach, and returns the response (ADR 59).
 *
 * <p><b>Must</b>: the request is sent at most once, and counts as not relayed only if it never left this node.
 */
final class Relay implements PeerResponseListener {
    private final PeerRequest request;

    private Relay(PeerRequest request) {
        this.request = request;
    }

    /**
     * Whether the request may pass through a relay.
     *
     * <p><b>Must</b>: its handler depends neither on the sender's identity nor on the order of requests. That excludes
     * Raft, fences and the writes to replicas.
     */
    static boolean mayCarry(PeerMessage.BodyCase request) {
        return switch (request) {
            case FORWARD_REQUEST, TXN_STEP, RESP_LOOKUP, KEYS_QUESTION -> true;
            default -> false;
        };
    }

    /** Returns false if the node is overloaded. The caller must then reject the request. Thread-safe. */
    static boolean tryStart(NodeContext node, PeerRequest request) {
        PeerMessage message = request.message();
        Relay relay = new Relay(request);
        if (!mayCarry(message.getBodyCase())) {
            relay.onFailure(PeerFailure.NOT_SENT);
            return true;
        }
        long deadlineNanos = node.clock().nanos() + request.timeoutNanos();
        Loop loop = node.loops()
                .get(PendingRequests.loopNumberOf(message.getId())
                        % node.loops().size());
        PeerMessage.Builder onward = message.toBuilder().clearRelayTo().setRelayedFrom(request.storeId());
        return loop.offer(() -> node.peers().sendRequest(message.getRelayTo(), onward, loop, deadlineNanos, relay));
    }

    /** A rejection is returned like a response, with the ring that it may carry. */
    @Override
    public void dispatch(PeerMessage message) {
        onResponse(message);
    }

    @Override
    public void onResponse(PeerMessage response) {
        request.respond(response.toBuilder());
    }

    @Override
    public void onFailure(PeerFailure failure) {
        switch (failure) {
            case NOT_SENT -> request.respond(PeerMessage.newBuilder().setRefusal(PeerStatus.PEER_NOT_RELAYED));
            case TIMEOUT -> request.releaseMemory(); // the sender has the same deadline
            default -> request.respond(PeerMessage.newBuilder().setRefusal(PeerStatus.PEER_RELAY_LOST));
        }
    }
}
