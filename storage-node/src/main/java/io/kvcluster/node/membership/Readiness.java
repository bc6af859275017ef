package io.kvcluster.node.membership;

/** What a node reports to its peers about its ability to serve clients. Thread-safe. */
@FunctionalInterface
public interface Readiness {
    /** Whether the node is a member of the ring and is not stopping. */
    boolean ready();

    /** Whether the node has just started and does not take clients yet. It still serves as a replica. */
    default boolean warmingUp() {
        return false;
    }

    /** Whether the node stores data that clients may be waiting for. */
    default boolean hasData() {
        return false;
    }
}
