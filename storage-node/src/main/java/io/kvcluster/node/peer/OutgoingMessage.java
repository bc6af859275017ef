package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerMessage;

/** A message in a link's send queue. */
final class OutgoingMessage {
    final PeerMessage message;
    /** Size in a frame, including tag and length. */
    final int bytes;

    /**
     * Set by the link's thread when the message enters a frame. Other threads read it only after the link has closed.
     */
    boolean sent;

    /** The deadline has passed, so the message can be skipped. */
    volatile boolean expired;

    OutgoingMessage(PeerMessage message) {
        this.message = message;
        this.bytes = message.getSerializedSize() + FRAME_OVERHEAD_BYTES;
    }

    static final int FRAME_OVERHEAD_BYTES = 5;
}
