package io.kvcluster.node.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.raft.GroupAppend;
import io.kvcluster.proto.raft.GroupMessage;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A message in a link's send queue. */
final class OutgoingMessage {
    /** Null once the deadline has passed, so that the message is skipped and takes no memory. */
    volatile @Nullable PeerMessage message;

    /** Covers the message until it leaves the queue; null if its sender accounts for it. */
    @Nullable MemoryLease whileQueued;
    /** Size in a frame, including tag and length. */
    final int bytes;

    final boolean large;

    /** The position in the order of arrival. Link thread only. */
    long sequence;

    /** The partition of a Raft message, or {@link #NO_GROUP}. */
    final int group;

    /**
     * Set by the link's thread when the message enters a frame. Other threads read it only after the link has closed.
     */
    boolean sent;

    OutgoingMessage(PeerMessage message) {
        this.message = message;
        this.bytes = message.getSerializedSize() + FRAME_OVERHEAD_BYTES;
        this.large = (message.hasWriteRequest()
                        ? message.getWriteRequest().getRecord().size()
                        : bytes)
                > LARGE_BYTES;
        this.group = message.hasGroupMessage() ? message.getPartition() : NO_GROUP;
    }

    /** Whether this Raft message continues the log, so that it would be rejected ahead of its group's earlier appends. */
    boolean continuesLog() {
        try {
            GroupAppend append = GroupMessage.parseFrom(
                            Objects.requireNonNull(message).getGroupMessage())
                    .getAppend();
            return append.getPrevious().getIndex() > 0 || append.getEntriesCount() > 0;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("this node encoded a malformed Raft message", e);
        }
    }

    /** The heap of the message, with its objects and those that wait for its response. */
    long memoryBytes() {
        return HEAP_OVERHEAD_BYTES + bytes;
    }

    static final int FRAME_OVERHEAD_BYTES = 5;
    static final int NO_GROUP = -1;
    private static final int LARGE_BYTES = 64 << 10;
    private static final long HEAP_OVERHEAD_BYTES = 512;
}
