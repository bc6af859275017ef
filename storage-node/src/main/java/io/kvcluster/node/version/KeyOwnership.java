package io.kvcluster.node.version;

import org.jspecify.annotations.Nullable;

/**
 * The replication protocol that controls a key (ADR 27). A key moves through these states in declaration order, and
 * becomes {@link #LEADERLESS} again when its released tombstone is collected.
 */
public enum KeyOwnership {
    /** Leaderless quorums read and write the key. */
    LEADERLESS(0),
    /** A Raft leader is promoting the key, so this replica refuses quorum writes. Repair copies a fence only to a damaged replica, or under a single leader. */
    FENCED(1),
    /** The Raft group controls the key. Its record replaces any leaderless record completely. */
    OWNED(2),
    /**
     * The Raft group has released a deleted key. The record is compared with all others by timestamp. A replica refuses
     * quorum writes until it has collected the record, which happens only after every replica has received it.
     */
    RELEASED(3);

    private static final KeyOwnership[] BY_CODE = values();

    private final int code;

    KeyOwnership(int code) {
        this.code = code;
    }

    /** The encoding in stored records, digests and peer messages, where the field is named {@code generation}. */
    public int code() {
        return code;
    }

    /** Returns null for a code that this release does not know. */
    public static @Nullable KeyOwnership ofCode(int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }

    /** Whether operations on the key must go to the Raft leader. */
    public boolean requiresLeader() {
        return this == FENCED || this == OWNED;
    }
}
