package io.kvcluster.node.storage.log;

/**
 * A sealed segment, or a snapshot of the active one.
 *
 * @param lastLsn the segment holds exactly the LSNs from its first to this one; {@link #UNKNOWN} if a header is damaged
 * @param end number of valid bytes
 */
public record SealedSegment(SegmentFile segment, long lastLsn, int end) {
    static final long UNKNOWN = -1;

    public int number() {
        return segment.number();
    }
}
