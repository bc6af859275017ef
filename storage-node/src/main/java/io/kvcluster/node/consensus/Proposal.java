package io.kvcluster.node.consensus;

/** Hears what becomes of an entry that this replica proposed. One of them, once. */
interface Proposal {
    default void committed() {}

    /** It never will be. */
    default void lost() {}

    /** This replica hears no more of it. */
    default void unknown() {}

    /** Its client has stopped waiting. */
    default boolean isAbandoned() {
        return false;
    }
}
