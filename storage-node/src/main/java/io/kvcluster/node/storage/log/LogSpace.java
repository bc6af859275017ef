package io.kvcluster.node.storage.log;

/** How much the log can still accept. Deletes are accepted in every state. */
public enum LogSpace {
    AVAILABLE,
    /** New values are refused. Values that other replicas have already accepted are still written. */
    FULL,
    /** The remaining space is reserved for deletes and for entries that a Raft group needs in order to commit them. */
    EXHAUSTED
}
