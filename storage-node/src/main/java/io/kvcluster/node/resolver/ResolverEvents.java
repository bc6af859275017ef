package io.kvcluster.node.resolver;

/** Telemetry listener for resolver calls. Called on any thread; implementations must be cheap. */
public interface ResolverEvents {
    /** The reason why values were not merged. */
    enum Failure {
        /** No JAR in the resolver directory provides the resolver. */
        MISSING,
        THREW,
        TOO_LARGE,
        TOO_SLOW,
        /** The queue is full, or every thread is stuck in a call that has timed out. */
        BUSY
    }

    /** Reports the number of concurrent values that were merged into one. */
    default void resolved(int values) {}

    default void failed(Failure why) {}
}
