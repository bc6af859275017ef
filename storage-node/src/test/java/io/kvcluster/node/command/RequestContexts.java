package io.kvcluster.node.command;

import org.jspecify.annotations.Nullable;

/** Creates request contexts for tests. */
public final class RequestContexts {
    private RequestContexts() {}

    /** Returns the context of a direct client request with no other options. */
    public static RequestContext of(@Nullable ConsistencyLevel level, long deadlineNanos) {
        return new RequestContext(level, deadlineNanos, "", false, null);
    }
}
