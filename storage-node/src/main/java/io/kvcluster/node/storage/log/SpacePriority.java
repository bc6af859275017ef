package io.kvcluster.node.storage.log;

/** Decides which appends a full disk still accepts. */
public enum SpacePriority {
    /** Refused unless the log is {@link LogSpace#AVAILABLE}. */
    NORMAL,
    /** A value that a read must make durable before it responds, or that a state transfer replaces. Refused when the log is {@link LogSpace#EXHAUSTED}. */
    READ_REPAIR,
    /** Replaces at least as many live bytes as it adds, so compaction regains the space. May use the reserve, like a delete. */
    REPLACEMENT
}
