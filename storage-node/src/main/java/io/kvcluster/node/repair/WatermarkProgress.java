package io.kvcluster.node.repair;

import io.kvcluster.node.replica.RepairSide;
import java.util.function.BooleanSupplier;

/**
 * Tracks the timestamp that repair sessions cover for each pair of a partition's replicas, and raises the local
 * watermark to their minimum (ADR 17). Runs on the partition's loop.
 */
final class WatermarkProgress {
    private final RepairSide side;
    private final ExchangeCalendar calendar;
    private final BooleanSupplier suspect;

    /**
     * The highest watermark of any session peer. After the session, this replica has the peer's data, which was
     * complete up to that watermark.
     */
    private long inherited;
    /**
     * Upper bound on the timestamp covered by any session of this replica, including those before a restart. A higher
     * watermark was reached without this replica.
     */
    private long proven;
    /** A session completed but did not count, because another store may still have had data to drain. */
    private boolean uncounted;
    /** For a partition with one replica: its highest promise since all other stores drained. */
    private long coveredAlone;

    private boolean raising;

    /** @param suspect whether the replica is suspect; the watermark is not raised while it is */
    WatermarkProgress(RepairSide side, ExchangeCalendar calendar, BooleanSupplier suspect) {
        this.side = side;
        this.calendar = calendar;
        this.suspect = suspect;
        this.proven = Math.max(side.promised(), side.repairedUpTo());
    }

    /** Resets the session results after a ring has changed the partition. */
    void restart() {
        coveredAlone = 0;
        uncounted = false;
        calendar.pairs().forEach(pair -> {
            pair.forgetCover();
            pair.coveredWithAll = 0;
        });
    }

    /** Resets the state when this store no longer has a replica. */
    void forget() {
        coveredAlone = 0;
        inherited = 0;
    }

    // --- session results

    /**
     * Records that a session has found or made the replicas equal. The peer may count it as soon as it receives the
     * next message.
     */
    void proved(long covered) {
        proven = Math.max(proven, covered);
    }

    /** @param counts whether all other stores had drained when the session started */
    void covered(Pair pair, long upTo, boolean counts) {
        if (counts) {
            pair.covered = Math.max(pair.covered, upTo);
        } else {
            uncounted = true;
        }
    }

    /** Returns true, once, when sessions that did not count can be repeated because all other stores have drained. */
    boolean takeUncounted(BooleanSupplier othersGaveUp) {
        if (!uncounted || !othersGaveUp.getAsBoolean()) {
            return false;
        }
        uncounted = false;
        return true;
    }

    void promisedAlone(long upTo) {
        coveredAlone = Math.max(coveredAlone, upTo);
        consider();
    }

    /**
     * Returns the lowest timestamp that this replica's valid sessions cover over all its peers; 0 if the store has no
     * replica.
     */
    long coveredWithAll() {
        return calendar.pairs().stream().mapToLong(pair -> pair.covered).min().orElse(coveredAlone);
    }

    // --- reports from other replicas

    /** Records the lowest timestamp that a peer's sessions cover over all of its pairs. */
    void heard(String storeId, long coveredWithAll) {
        Pair pair = calendar.pair(storeId);
        if (pair != null && coveredWithAll > pair.coveredWithAll) {
            pair.coveredWithAll = coveredWithAll;
            consider();
        }
    }

    /**
     * Handles a watermark that a peer reports outside a session, just before it collects tombstones. If the last
     * session with the peer covers that watermark, it is inherited. All replicas then collect at the same time, instead
     * of some an interval later.
     */
    void heardWatermark(String storeId, long repairedUpTo) {
        Pair pair = calendar.pair(storeId);
        if (pair != null && repairedUpTo <= pair.covered) {
            inherit(repairedUpTo);
        }
    }

    /**
     * Returns true if a peer's watermark advanced without this replica, which was absent or replaced. Tombstones that
     * it never received may have been collected, so it must not serve its data until it has been copied again. A
     * watermark that this replica reached alone or inherited does not count, although no session covers it.
     */
    boolean passedBy(long repairedUpTo) {
        return repairedUpTo > Math.max(proven, Math.max(inherited, side.repairedUpTo())) && !side.suspect();
    }

    // --- raising the watermark

    /**
     * Adopts a session peer's watermark. This is safe because the replica now has the peer's data, which was complete
     * up to that watermark. One session is thus enough to propagate it to a replica.
     */
    void inherit(long repairedUpTo) {
        inherited = Math.max(inherited, repairedUpTo);
        if (inherited > side.repairedUpTo()) {
            raise(inherited);
        }
    }

    /** Raises the watermark to the minimum over all pairs of replicas, using local results and the peers' reports. */
    void consider() {
        long upTo = coveredWithAll();
        for (Pair pair : calendar.pairs()) {
            upTo = Math.min(upTo, pair.coveredWithAll);
        }
        if (upTo > side.repairedUpTo()) {
            raise(upTo);
        }
    }

    private void raise(long upTo) {
        if (!suspect.getAsBoolean() && !raising) {
            raising = true;
            side.raiseRepairedUpTo(upTo, () -> {
                raising = false;
                inherit(0); // Apply reports that arrived during the write.
                consider();
            });
        }
    }
}
