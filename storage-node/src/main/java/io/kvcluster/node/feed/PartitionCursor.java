package io.kvcluster.node.feed;

import io.kvcluster.ring.ListingQuorum;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A feed's progress in one partition. */
final class PartitionCursor {
    static final long NEVER = Long.MAX_VALUE;

    private final int number;

    /** The replicas whose responses count for a round: the members of the {@link ListingQuorum}. */
    List<ReplicaCursor> replicas = List.of();

    /** The partition's changed epoch in the feed's ring. */
    long changedEpoch;

    /** Every change with an HLC timestamp up to this one was delivered. */
    private long floor;

    /** Keys that expire from this time on may have no timer. */
    private long expiryScanFromMillis = NEVER;

    /** The first scan has ended. No round is complete before. */
    boolean started;

    /** The feed has delivered a key of the partition. */
    boolean deliveredKeys;

    int completedRound;

    /** The scan in progress. */
    @Nullable PartitionScan scan;

    /** The number of consecutive scans that left something to do, for the backoff. */
    int scanAttempts;

    long lastScanNanos;

    PartitionCursor(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    long floor() {
        return floor;
    }

    /** @param coverage of a replica whose keys were all delivered */
    void raiseFloor(long coverage) {
        floor = Math.max(floor, coverage);
    }

    /** The point after everything that was delivered, for a feed that ignores expiry. */
    FeedCursor save() {
        BitSet only = new BitSet();
        only.set(number);
        List<FeedCursor.MemberCursor> members = new ArrayList<>(replicas.size());
        for (ReplicaCursor replica : replicas) {
            if (replica.hasPosition()) {
                members.add(new FeedCursor.MemberCursor(
                        replica.member.storeId(), replica.member.journalId(), replica.position, only));
            }
        }
        return new FeedCursor(floor, NEVER, members);
    }

    void requireExpiryScanFrom(long expiryMillis) {
        expiryScanFromMillis = Math.min(expiryScanFromMillis, expiryMillis);
    }

    /** Includes the expiries that the scan in progress looks for. */
    long untimedExpiriesFromMillis() {
        return Math.min(expiryScanFromMillis, scan == null ? NEVER : scan.expiringFromMillis());
    }

    /** Hands the outstanding expiries to a scan, which must return them if it fails. */
    long takeExpiryScanFromMillis() {
        long from = expiryScanFromMillis;
        expiryScanFromMillis = NEVER;
        return from;
    }
}
