package io.kvcluster.node.command;

import org.jspecify.annotations.Nullable;

/**
 * The options of a request beside its operation. They travel with the command, so that a new option is read where the wire's rules are and
 * used where it matters, and nothing between them changes. The operations of one batch share them.
 *
 * @param level the level asked for; null means the default of the ring
 * @param deadlineNanos when the client stops waiting, on the environment's monotonic clock
 * @param requestId the client's name for the request, for logs and traces; may be empty
 * @param forwarded another node passed it on: it is coordinated here or refused, never passed on again
 * @param condition of a write; null for none
 * @param forwardToLeader in single-leader mode, a follower forwards a write instead of refusing it
 */
public record RequestContext(
        @Nullable ConsistencyLevel level,
        long deadlineNanos,
        String requestId,
        boolean forwarded,
        @Nullable Condition condition,
        boolean forwardToLeader) {

    public RequestContext(
            @Nullable ConsistencyLevel level,
            long deadlineNanos,
            String requestId,
            boolean forwarded,
            @Nullable Condition condition) {
        this(level, deadlineNanos, requestId, forwarded, condition, false);
    }

    RequestContext forwardingToLeader() {
        return new RequestContext(level, deadlineNanos, requestId, forwarded, condition, true);
    }

    /** The same options, with the condition of one of its operations. */
    public RequestContext under(@Nullable Condition its) {
        return its == null
                ? this
                : new RequestContext(level, deadlineNanos, requestId, forwarded, its, forwardToLeader);
    }

    /** The same options at another level. */
    public RequestContext at(ConsistencyLevel other) {
        return new RequestContext(other, deadlineNanos, requestId, forwarded, condition, forwardToLeader);
    }

    /** The write is applied only if this holds of the key. */
    public sealed interface Condition {
        /** @param present version of the key; 0 when it has no value */
        boolean holds(long present);

        /**
         * The key's version is still this one.
         *
         * @param version unsigned; 0: the key has no value
         */
        record IfVersion(long version) implements Condition {
            @Override
            public boolean holds(long present) {
                return present == version;
            }
        }

        /** The key has a value. */
        record IfExists() implements Condition {
            @Override
            public boolean holds(long present) {
                return present != 0;
            }
        }
    }
}
