package io.kvcluster.node.command;

import org.jspecify.annotations.Nullable;

/**
 * The options of a request, shared by all operations of a batch. They are carried with the command, so a new option
 * changes only the code that parses it and the code that uses it.
 *
 * @param level the requested consistency level; null for the ring's default
 * @param deadlineNanos deadline on the environment's monotonic clock
 * @param requestId the client's ID for logs and traces; may be empty
 * @param forwarded true if another node forwarded the request; it is then coordinated here or rejected, never forwarded
 *     again
 * @param condition the write's condition; null for none
 * @param forwardToLeader in single-leader mode, a follower forwards a write instead of rejecting it
 * @param replication when a write reaches the linked cluster; null for the ring's default
 * @param receipt if Raft owns the key, a put or a delete runs as a transaction with this idempotency key, and its outcome
 *     is then {@link Outcome.Committed}; null for none
 */
public record RequestContext(
        @Nullable ConsistencyLevel level,
        long deadlineNanos,
        String requestId,
        boolean forwarded,
        @Nullable Condition condition,
        boolean forwardToLeader,
        @Nullable ReplicationMode replication,
        Transaction.@Nullable Idempotency receipt) {

    public RequestContext(
            @Nullable ConsistencyLevel level,
            long deadlineNanos,
            String requestId,
            boolean forwarded,
            @Nullable Condition condition,
            boolean forwardToLeader,
            @Nullable ReplicationMode replication) {
        this(level, deadlineNanos, requestId, forwarded, condition, forwardToLeader, replication, null);
    }

    public RequestContext(
            @Nullable ConsistencyLevel level,
            long deadlineNanos,
            String requestId,
            boolean forwarded,
            @Nullable Condition condition,
            boolean forwardToLeader) {
        this(level, deadlineNanos, requestId, forwarded, condition, forwardToLeader, null);
    }

    public RequestContext(
            @Nullable ConsistencyLevel level,
            long deadlineNanos,
            String requestId,
            boolean forwarded,
            @Nullable Condition condition) {
        this(level, deadlineNanos, requestId, forwarded, condition, false);
    }

    /** Returns a copy that a follower in single-leader mode forwards. */
    public RequestContext forwardingToLeader() {
        return new RequestContext(level, deadlineNanos, requestId, forwarded, condition, true, replication, receipt);
    }

    /** Returns a copy with the given condition, or this instance if the condition is null. */
    public RequestContext withCondition(@Nullable Condition newCondition) {
        return newCondition == null
                ? this
                : new RequestContext(
                        level,
                        deadlineNanos,
                        requestId,
                        forwarded,
                        newCondition,
                        forwardToLeader,
                        replication,
                        receipt);
    }

    /** Returns a copy with another consistency level. */
    public RequestContext withLevel(ConsistencyLevel other) {
        return new RequestContext(
                other, deadlineNanos, requestId, forwarded, condition, forwardToLeader, replication, receipt);
    }

    /** Returns a copy with the given replication mode, or this instance if the mode is null. */
    public RequestContext withReplication(@Nullable ReplicationMode mode) {
        return mode == null
                ? this
                : new RequestContext(
                        level, deadlineNanos, requestId, forwarded, condition, forwardToLeader, mode, receipt);
    }

    /** Returns a copy with another receipt. */
    public RequestContext withReceipt(Transaction.Idempotency other) {
        return new RequestContext(
                level, deadlineNanos, requestId, forwarded, condition, forwardToLeader, replication, other);
    }

    /** A precondition on the key that must hold for a write to be applied. */
    public sealed interface Condition {
        /** @param currentVersion the key's current version; 0 if it has no value */
        boolean holds(long currentVersion);

        /**
         * Requires the key to have the given version.
         *
         * @param version an unsigned version; 0 requires that the key has no value
         */
        record IfVersion(long version) implements Condition {
            @Override
            public boolean holds(long present) {
                return present == version;
            }
        }

        /** Requires the key to have a value. */
        record IfExists() implements Condition {
            @Override
            public boolean holds(long present) {
                return present != 0;
            }
        }
    }
}
