package io.kvcluster.node.feed;

/**
 * A feed's progress in one replica's journal.
 *
 * <p><b>Must</b>: each replica has its own position. Hints, repair and late Raft commits make a write visible long after its
 * timestamp, and at a different time on each replica.
 */
final class ReplicaCursor {
    static final long NO_POSITION = 0;

    final PartitionCursor partition;
    final MemberPoller member;

    /** Everything that the replica held at this position was delivered. */
    long position = NO_POSITION;

    /** Increases whenever the position is lost, so that the results of earlier requests can be ignored. */
    int invalidations;

    /** The latest round for which a complete response was delivered. */
    int deliveredRound;

    /** The latest round in which the replica also confirmed its leadership. */
    int confirmedRound;

    /** The keys of a response are being delivered, so polls leave the partition out. */
    boolean busy;

    /** The next poll must not wait for a change. */
    boolean urgent;

    /** The replica refused the last poll. */
    boolean refused;

    ReplicaCursor(PartitionCursor partition, MemberPoller member) {
        this.partition = partition;
        this.member = member;
    }

    boolean hasPosition() {
        return position != NO_POSITION;
    }

    void invalidate() {
        position = NO_POSITION;
        invalidations++;
        busy = false;
        refused = false;
    }
}
