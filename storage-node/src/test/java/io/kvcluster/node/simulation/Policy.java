package io.kvcluster.node.simulation;

/** What becomes of versions that do not know of each other. */
enum Policy {
    LAST_WRITER_WINS,
    SIBLINGS,
    /** A resolver of users gives the union of sets. */
    CUSTOM,
    /** Every so often a ring with another policy, LastWriterWins or Siblings; nodes hear of it one after the other. */
    CHANGING,
    /** The last writer wins, and each partition is a Raft group. */
    GROUPS,
    /** The same, and every so often a single leader takes all writes, or none any more. */
    MODES,
    /** As {@link #GROUPS}, with some keys that only their Raft group writes. */
    RECOVERY;

    boolean hasGroups() {
        return this == GROUPS || this == MODES || this == RECOVERY;
    }

    /** By its name in the ring of the start. */
    String inFirstRing() {
        return switch (this) {
            case LAST_WRITER_WINS, CHANGING, GROUPS, MODES, RECOVERY -> "LastWriterWins";
            case SIBLINGS -> "Siblings";
            case CUSTOM -> "Custom";
        };
    }
}
