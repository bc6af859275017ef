package io.kvcluster.node.repair;

/** The repair state between the local replica and one other replica. Owned by the partition's loop. */
final class ReplicaPair {
    final String storeId;

    /** HLC timestamp covered by a session since the local replica last restarted or lost data; 0 if none. */
    long covered;
    /** Like {@link #covered}, disregarding the writes of a linked cluster, which may still be on their way. */
    long coveredLocally;

    /** The lowest timestamp that the peer's sessions with all other replicas cover, as reported by the peer. */
    long coveredWithAll;

    /** The peer has promised to reject client writes at or below this timestamp. */
    long promised;

    /** Whether the current or last session initiated by the peer counts towards the watermark. */
    boolean peerSessionCounts;
    /** The floor that was received from a linked cluster when that session began. */
    long peerSessionImportFloor;

    /** The replicas may differ, so a session is due. */
    boolean dirty = true;

    /** The session takes priority over those of other pairs and partitions, because a Raft group is waiting for it. */
    boolean priority;

    /** A user or a ring change has asked for the session, so {@link RepairSlowStart} does not delay it. */
    boolean requested;

    long dueNanos;
    long backoffNanos;
    int busyTries;
    long lastCompletedMillis;

    /**
     * A session has completed since the local replica became suspect. The next field also requires that the peer was
     * not suspect.
     */
    boolean synced;

    boolean syncedWithTrusted;

    /** Like {@link #syncedWithTrusted}, and the peer's records included every Raft write from before the move. */
    boolean syncedWithRaftEntries;

    ReplicaPair(String storeId, long dueNanos) {
        this.storeId = storeId;
        this.dueNanos = dueNanos;
    }

    /** Invalidates the results of previous sessions. */
    void resetResults() {
        covered = 0;
        coveredLocally = 0;
        synced = false;
        syncedWithTrusted = false;
        syncedWithRaftEntries = false;
    }
}
