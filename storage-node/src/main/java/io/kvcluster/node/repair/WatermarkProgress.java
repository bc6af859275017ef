package io.kvcluster.node.repair;

import io.kvcluster.node.replica.RepairSide;
import java.util.function.BooleanSupplier;

/**
 * How far every pair of one partition's replicas is known to have exchanged. The smallest of them is the watermark, to which the copy here
 * is raised (ADR 17). On the partition's loop.
 */
final class WatermarkProgress {
    private final RepairSide side;
    private final ExchangeCalendar calendar;
    private final BooleanSupplier suspect;

    /** The greatest watermark of a replica that this copy exchanged with: it holds what the other held, which was all below that. */
    private long inherited;
    /** No exchange of any life that this replica took part in covers more: what others have repaired beyond it, they did without it. */
    private long proven;
    /** An exchange ended that covers nothing, because some store might still have handed over what the two had not seen. */
    private boolean uncounted;
    /** With one replica: what it promised since no other had anything to hand over. */
    private long coveredAlone;

    private boolean raising;

    /** @param suspect whether the copy is: its watermark stays as it is meanwhile */
    WatermarkProgress(RepairSide side, ExchangeCalendar calendar, BooleanSupplier suspect) {
        this.side = side;
        this.calendar = calendar;
        this.suspect = suspect;
        this.proven = Math.max(side.promised(), side.repairedUpTo());
    }

    /** The ring changed the partition: exchanges count anew, with those that it names. */
    void restart() {
        coveredAlone = 0;
        uncounted = false;
        calendar.pairs().forEach(pair -> {
            pair.forgetCover();
            pair.coveredWithAll = 0;
        });
    }

    /** This store holds no copy any more. */
    void forget() {
        coveredAlone = 0;
        inherited = 0;
    }

    // --- what exchanges showed

    /** Nothing is left to compare: the other side may count the exchange from the next message on. */
    void proved(long covered) {
        proven = Math.max(proven, covered);
    }

    /** @param counts no other store had anything to hand over when the exchange began */
    void covered(Pair pair, long upTo, boolean counts) {
        if (counts) {
            pair.covered = Math.max(pair.covered, upTo);
        } else {
            uncounted = true;
        }
    }

    /** Exchanges that did not count may do so now, once. */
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

    /** What exchanges of this life cover with every other replica; 0 for a store that holds no copy. */
    long coveredWithAll() {
        return calendar.pairs().stream().mapToLong(pair -> pair.covered).min().orElse(coveredAlone);
    }

    // --- what other replicas tell

    /** Up to where the store's exchanges cover all of its pairs. */
    void heard(String storeId, long coveredWithAll) {
        Pair pair = calendar.pair(storeId);
        if (pair != null && coveredWithAll > pair.coveredWithAll) {
            pair.coveredWithAll = coveredWithAll;
            consider();
        }
    }

    /**
     * The watermark of another replica, told outside of an exchange: it is about to collect. When their last exchange reaches that
     * far, it counts as if it had been told there. So tombstones go on all replicas at once, and not an interval later on some.
     */
    void heardWatermark(String storeId, long repairedUpTo) {
        Pair pair = calendar.pair(storeId);
        if (pair != null && repairedUpTo <= pair.covered) {
            inherit(repairedUpTo);
        }
    }

    /**
     * Another replica's watermark passed this one, which never took part: it was away so long, or replaced, that deletes it did
     * not see may be collected. What it holds must not be shown until it is copied again. A watermark that this replica reached alone or
     * inherited has not passed it, although no exchange covers it.
     */
    boolean passedBy(long repairedUpTo) {
        return repairedUpTo > Math.max(proven, Math.max(inherited, side.repairedUpTo())) && !side.suspect();
    }

    // --- raising

    /**
     * After an exchange this replica holds what the other held, and that was everything at or below its watermark. So a copy
     * inherits it, and the watermark reaches all replicas with one exchange.
     */
    void inherit(long repairedUpTo) {
        inherited = Math.max(inherited, repairedUpTo);
        if (inherited > side.repairedUpTo()) {
            raise(inherited);
        }
    }

    /** The smallest over every pair of replicas; this replica's own pairs are its own knowledge, the others' are told. */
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
                inherit(0); // what was heard meanwhile
                consider();
            });
        }
    }
}
