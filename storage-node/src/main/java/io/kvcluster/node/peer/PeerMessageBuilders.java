package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerMessage;

/**
 * Provides one reusable builder per thread for outgoing messages. A {@link PeerMessage} builder has a field for each body
 * type, so it is larger than most messages.
 */
public final class PeerMessageBuilders {
    private static final ThreadLocal<PeerMessage.Builder> BUILDER = ThreadLocal.withInitial(PeerMessage::newBuilder);

    private PeerMessageBuilders() {}

    /** Returns this thread's builder, cleared. Build or send the message before calling this method again. */
    public static PeerMessage.Builder next() {
        return BUILDER.get().clear();
    }
}
