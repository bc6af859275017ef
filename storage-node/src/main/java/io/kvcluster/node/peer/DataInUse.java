package io.kvcluster.node.peer;

/** The kinds of data that a store has, which it announces in its Hellos. Each includes those before it. */
public enum DataInUse {
    LEADERLESS(1),
    RAFT(5),
    /** Receipts, locks, and entries with several records. */
    INTERNAL_RECORDS(13),
    /** Hashes and sets. */
    TYPES(14);

    /** The value of {@code Hello.protocol_min}. <b>Must</b>: no higher than needed, or peers with backups start Raft groups. */
    final int code;

    DataInUse(int code) {
        this.code = code;
    }
}
