package io.kvcluster.operator.nodeadmin;

/** The result of a call to a node. */
public sealed interface CallResult<T> {
    record Responded<T>(T response) implements CallResult<T> {}

    /** The node was unreachable, or its release lacks the call. Every call can be repeated. */
    record Failed<T>(String why) implements CallResult<T> {}
}
