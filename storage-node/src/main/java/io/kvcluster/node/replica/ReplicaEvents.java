package io.kvcluster.node.replica;

/** Replica events for telemetry. Called on core loops; must be fast. */
public interface ReplicaEvents {
    /** The conflict policy discarded concurrent siblings. Excludes versions that a write superseded. */
    void discarded(int siblings);

    /** A client's write was stored alongside this many concurrent siblings. */
    default void kept(int siblings) {}

    /** A client write left a key with more than {@code Limits.SIBLINGS_WARN} siblings. */
    void manySiblings(int siblings);

    /**
     * A write that this store coordinated lost to an older value, because a Raft group had promoted the key without
     * this replica.
     */
    default void discardedByOwner() {}

    /** Two different values have the same dot, which indicates a corrupt store or a bug. */
    void dotReused();

    /** A stored value did not match its checksum. */
    void checksumFailed();

    /** A client's write was refused because its timestamp is at or below the watermark. */
    void writeBelowWatermark();
}
