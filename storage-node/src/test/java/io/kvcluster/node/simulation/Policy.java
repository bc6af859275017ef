package io.kvcluster.node.simulation;

/** The conflict policy and replication mode of a run. */
enum Policy {
    LAST_WRITER_WINS,
    SIBLINGS,
    /** A custom resolver that returns the union of sets. */
    CUSTOM,
    /** Alternates between LastWriterWins and Siblings. Nodes adopt each change at different times. */
    CHANGING,
    /** The last writer wins, and each partition is a Raft group. */
    GROUPS,
    /** As {@link #GROUPS}, alternating between leaderless and single-leader mode. */
    MODES,
    /** As {@link #GROUPS}, with some keys that only their Raft group writes. */
    RECOVERY;

    boolean hasGroups() {
        return this == GROUPS || this == MODES || this == RECOVERY;
    }

    /** Returns the name of the conflict policy in the first ring. */
    String inFirstRing() {
        return switch (this) {
            case LAST_WRITER_WINS, CHANGING, GROUPS, MODES, RECOVERY -> "LastWriterWins";
            case SIBLINGS -> "Siblings";
            case CUSTOM -> "Custom";
        };
    }
}
