package io.kvcluster.node.storage.log;

/** Decides which appends a full disk still accepts. */
public enum SpacePriority {
    /** Refused unless the log is {@link LogSpace#AVAILABLE}. */
    NORMAL,
    /** A value that a read must make durable before it responds, or that a state transfer replaces. Refused when the log is {@link LogSpace#EXHAUSTED}. */
    READ_REPAIR,
    /** Replaces at least as many live bytes as it adds, so compaction regains the space. May use the reserve, except for the last segment. */
    REPLACEMENT,
    /** A delete, or a replacement with a small value. May use all space. */
    DELETE;

    /** Such a value takes no more space than the key and the metadata of a delete. */
    public static final int SMALL_VALUE_BYTES = 256;
}
