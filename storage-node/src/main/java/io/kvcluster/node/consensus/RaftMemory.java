package io.kvcluster.node.consensus;

/**
 * One core loop's share of the node's memory budget for Raft entries. Every entry is in the log, so its payload can be evicted and read back;
 * only entries that are being written, or whose client is waiting, have to stay in memory. On the loop.
 *
 * <p>Proposals stop at two thirds of the budget. The rest is for entries from other leaders and for applying committed entries, so that two
 * leaders never wait for each other's memory.
 */
final class RaftMemory {
    private final long limit;
    private long used;
    private long metadata;

    RaftMemory(long limit) {
        this.limit = limit;
    }

    long used() {
        return used;
    }

    /** Negative amounts release memory. */
    void charge(long payloadBytes, long metadataBytes) {
        used += payloadBytes + metadataBytes;
        metadata += metadataBytes;
    }

    boolean admitsValues() {
        return used < limit / 3 * 2;
    }

    boolean isExhausted() {
        return used >= limit;
    }

    /** Groups should release the entries that they do not need in memory. */
    boolean isUnderPressure() {
        return used > limit / 3;
    }

    /** Evicting payloads is not enough: entries that are retained for slow followers have to go too. */
    boolean hasTooManyEntries() {
        return metadata > limit / 3;
    }
}
