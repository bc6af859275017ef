package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Records the steps of one operation. It is created on the caller's thread and then used on the operation's loop.
 * Untraced operations share the no-op {@link #NONE}.
 */
public interface OperationTrace {
    OperationTrace NONE = new OperationTrace() {};

    /** A request to a replica. */
    enum Step {
        VERSION_QUESTION,
        READ,
        WRITE,
        WRITE_BACK,
        FORWARD,
        /** This node serves the operation as the Raft leader. */
        LEAD
    }

    /** The trace context to send to peers; empty if the trace is not sampled. */
    default ByteString context() {
        return ByteString.EMPTY;
    }

    /** @param replica the node's name */
    default void requested(String replica, Step step) {}

    default void responded(String replica) {}

    /** A replica was slow, so the request was also sent to the others. */
    default void hedged() {}

    /** The replica was stale and received the merged record. */
    default void repaired(String replica) {}

    /**
     * Replicas returned different versions.
     *
     * @param siblings the number of siblings after the merge
     */
    default void merged(int siblings) {}

    /** @param level null if the operation ended before its level was resolved */
    default void finished(@Nullable ConsistencyLevel level, Outcome outcome) {}
}
