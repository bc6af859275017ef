package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.resolver.ResolverEvents;

/** Operation events for metrics and traces. Called on core loops; must be fast. */
public interface OperationEvents extends ResolverEvents {
    enum Kind {
        GET,
        PUT,
        DELETE,
        /** A transaction that may write. Its level is always strong. */
        TXN
    }

    enum TxnPath {
        READ_ONLY,
        ONE_PARTITION,
        SEVERAL_PARTITIONS
    }

    /** A transaction that this node received from a client has ended. Called on any thread. */
    default void transactionFinished(TxnPath path, Outcome outcome) {}

    /** This node, as a leader, answered a request from its receipt. */
    default void replayed() {}

    void finished(ConsistencyLevel level, Kind kind, Outcome outcome, long nanos);

    /** Too few replicas responded for the consistency level. */
    void quorumFailed(Kind kind);

    /** A read repaired stale replicas. */
    void readRepaired(int replicas);

    /** A client or peer request was refused because a queue was full. */
    void overloaded();

    /** Checked once per operation. If false, the tracing methods are not called. */
    default boolean tracing() {
        return false;
    }

    /** Starts an operation's trace as a child of the calling thread's span. */
    default OperationTrace begin(Kind kind, int partition, String requestId) {
        return OperationTrace.NONE;
    }

    /**
     * Runs the work within a peer's trace.
     *
     * @param context from the peer's {@link OperationTrace}
     */
    default void within(ByteString context, Runnable work) {
        work.run();
    }

    /** Starts the span of a replica request within a peer's trace. The returned task ends it. */
    default Runnable served(ByteString context, OperationTrace.Step step) {
        return () -> {};
    }
}
