package io.kvcluster.node.repair;

import io.kvcluster.node.replica.RepairableReplica;
import java.util.function.BooleanSupplier;

/**
 * Tracks the timestamp that repair sessions cover for each pair of a partition's replicas, and raises the local
 * watermark to their minimum (ADR 17). Runs on the partition's loop.
 */
final class WatermarkProgress {
    private final RepairableReplica replica;
    private final SessionSchedule schedule;
    private final BooleanSupplier suspect;
    private final LinkFloors link;

    /**
     * The highest watermark of any session peer. After the session, this replica has the peer's data, which was
     * complete up to that watermark.
     */
    private long inherited;
    /**
     * Upper bound on the timestamp covered by any session of this replica, including those before a restart. A higher
     * watermark was reached without this replica.
     */
    private long maxCovered;
    /** A session completed but did not count, because another store may still have had data to drain. */
    private boolean hasUncountedSession;
    /** For a partition with one replica: its highest promise since all other stores drained. */
    private long singleReplicaCovered;
    /** The same, disregarding the writes of a linked cluster. */
    private long singleReplicaCoveredLocally;

    private boolean raising;

    /** A consumer of the change feed still needs the tombstones above this timestamp. */
    private long hold = Long.MAX_VALUE;

    /** @param suspect whether the replica is suspect; the watermark is not raised while it is */
    WatermarkProgress(RepairableReplica replica, SessionSchedule schedule, BooleanSupplier suspect, LinkFloors link) {
        this.link = link;
        this.replica = replica;
        this.schedule = schedule;
        this.suspect = suspect;
        this.maxCovered = Math.max(replica.promised(), replica.repairedUpTo());
    }

    /** Resets the session results after a ring has changed the partition. */
    void resetSessions() {
        singleReplicaCovered = 0;
        singleReplicaCoveredLocally = 0;
        hasUncountedSession = false;
        schedule.pairs().forEach(pair -> {
            pair.resetResults();
            pair.coveredWithAll = 0;
        });
    }

    /** Resets the state when this store no longer has a replica. */
    void clear() {
        singleReplicaCovered = 0;
        singleReplicaCoveredLocally = 0;
        inherited = 0;
    }

    // --- session results

    /**
     * Records that a session has found or made the replicas equal. The peer may count it as soon as it receives the
     * next message.
     */
    void recordMaxCovered(long covered) {
        maxCovered = Math.max(maxCovered, covered);
    }

    /**
     * @param countsForWatermark whether all other stores had drained when the session started
     * @param importFloor see {@link PartitionRepair#importFloor}
     */
    void recordCovered(ReplicaPair pair, long upTo, boolean countsForWatermark, long importFloor) {
        if (countsForWatermark) {
            pair.coveredLocally = Math.max(pair.coveredLocally, upTo);
            pair.covered = Math.max(pair.covered, Math.min(upTo, importFloor));
        } else {
            hasUncountedSession = true;
        }
    }

    /** Returns true, once, when sessions that did not count can be repeated because all other stores have drained. */
    boolean pollUncountedRetry(BooleanSupplier othersDrained) {
        if (!hasUncountedSession || !othersDrained.getAsBoolean()) {
            return false;
        }
        hasUncountedSession = false;
        return true;
    }

    void recordSingleReplicaPromise(long upTo, long importFloor) {
        singleReplicaCoveredLocally = Math.max(singleReplicaCoveredLocally, upTo);
        singleReplicaCovered = Math.max(singleReplicaCovered, Math.min(upTo, importFloor));
        tryAdvance();
    }

    /**
     * Returns the lowest timestamp that this replica's valid sessions cover over all its peers; 0 if the store has no
     * replica.
     */
    long coveredWithAll() {
        return schedule.pairs().stream().mapToLong(pair -> pair.covered).min().orElse(singleReplicaCovered);
    }

    /** Like {@link #coveredWithAll}, disregarding the writes of a linked cluster. */
    long coveredLocallyWithAll() {
        return schedule.pairs().stream()
                .mapToLong(pair -> pair.coveredLocally)
                .min()
                .orElse(singleReplicaCoveredLocally);
    }

    /** The highest watermark whose effects this replica's data reflects. It may not be durable yet. */
    long effectiveWatermark() {
        return Math.max(inherited, replica.repairedUpTo());
    }

    /** The coverage that counts for the watermark, here and on the peers. */
    long contributedCoverage() {
        return Math.min(Math.min(coveredWithAll(), hold), link.sent(replica.partition()));
    }

    void hold(long upTo) {
        hold = upTo;
    }

    // --- reports from other replicas

    /** Records the lowest timestamp that a peer's sessions cover over all of its pairs. */
    void recordPeerCoverage(String storeId, long coveredWithAll) {
        ReplicaPair pair = schedule.pair(storeId);
        if (pair != null && coveredWithAll > pair.coveredWithAll) {
            pair.coveredWithAll = coveredWithAll;
            tryAdvance();
        }
    }

    /**
     * Handles a watermark that a peer reports outside a session, just before it collects tombstones. If the last
     * session with the peer covers that watermark, it is inherited. All replicas then collect at the same time, instead
     * of some an interval later.
     */
    void recordPeerWatermark(String storeId, long repairedUpTo) {
        ReplicaPair pair = schedule.pair(storeId);
        if (pair != null && repairedUpTo <= pair.covered) {
            inherit(repairedUpTo);
        }
    }

    /**
     * Returns true if a peer's watermark advanced without this replica, which was absent or replaced. Tombstones that
     * it never received may have been collected, so it must not serve its data until it has been copied again. A
     * watermark that this replica reached alone or inherited does not count, although no session covers it.
     */
    boolean isOvertakenBy(long repairedUpTo) {
        return repairedUpTo > Math.max(maxCovered, effectiveWatermark()) && !replica.suspect();
    }

    // --- raising the watermark

    /**
     * Adopts a session peer's watermark. This is safe because the replica now has the peer's data, which was complete
     * up to that watermark. One session is thus enough to propagate it to a replica.
     */
    void inherit(long repairedUpTo) {
        inherited = Math.max(inherited, repairedUpTo);
        if (inherited > replica.repairedUpTo()) {
            raise(inherited);
        }
    }

    /** Raises the watermark to the minimum over all pairs of replicas, using local results and the peers' reports. */
    void tryAdvance() {
        long upTo = contributedCoverage();
        for (ReplicaPair pair : schedule.pairs()) {
            upTo = Math.min(upTo, pair.coveredWithAll);
        }
        if (upTo > replica.repairedUpTo()) {
            raise(upTo);
        }
    }

    private void raise(long upTo) {
        if (!suspect.getAsBoolean() && !raising) {
            raising = true;
            replica.raiseRepairedUpTo(upTo, () -> {
                raising = false;
                inherit(0); // Apply reports that arrived during the write.
                tryAdvance();
            });
        }
    }
}
