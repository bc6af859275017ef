package io.kvcluster.node.consensus;

/** Tracks the latest ring epoch under which an entry was committed, and the index of its first entry. */
final class CommittedEpoch {
    private long epoch;
    private long first;

    /** @param epoch the epoch of the last compacted entry */
    CommittedEpoch(long epoch) {
        this.epoch = epoch;
    }

    void committed(long index, long entryEpoch) {
        if (entryEpoch > epoch) {
            epoch = entryEpoch;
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
