package io.kvcluster.node.command;

/** When a write reaches the linked cluster. */
public enum ReplicationMode {
    /** After the response. */
    ASYNC,
    /** Before the response. */
    SYNC
}
