package io.kvcluster.node.consensus;

/** Receives the outcome of a proposal. At most one outcome is reported. */
public interface Proposal {
    default void committed() {}

    /** The entry was replaced and will never commit. */
    default void lost() {}

    /** This replica can no longer determine the outcome. */
    default void unknown() {}

    /** Its client has stopped waiting. */
    default boolean isAbandoned() {
        return false;
    }
}
