package io.kvcluster.node.consensus;

/** Tracks the latest ring epoch under which an entry was committed, and the index of its first entry. */
final class LatestRing {
    private long epoch;
    private long first;

    /** @param epoch the epoch of the last compacted entry */
    LatestRing(long epoch) {
        this.epoch = epoch;
    }

    void committed(long index, long under) {
        if (under > epoch) {
            epoch = under;
            first = index;
        }
    }

    /**
     * Whether an entry that was committed under this epoch or a later one is stored.
     *
     * @param stored the last stored index
     */
    boolean isStoredUnder(long ring, long stored) {
        return epoch >= ring && stored >= first;
    }
}
