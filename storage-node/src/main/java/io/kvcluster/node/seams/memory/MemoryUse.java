package io.kvcluster.node.seams.memory;

/** The components that share the budget. Their names are the values of a metric label. */
public enum MemoryUse {
    /** Uses only memory that no other component needs; see {@link MemoryBudget#cacheLimit}. */
    RECORD_CACHE(0, 25, Priority.LOW),
    /** Memtables, segment filters, and the sort buffers of a rebuild. */
    INDEX(18, 20, Priority.HIGH),
    /** Parts of a segment that are being relocated. */
    COMPACTION(1, 5, Priority.NORMAL),
    RAFT(4, 17, Priority.NORMAL),
    HINTS(1, 15, Priority.LOW),
    REPAIR(1, 8, Priority.LOW),
    /** Versions that were replicated while the local disk filled up. They cannot be dropped, so the other components get less. */
    FAILED_WRITES(0, 100, Priority.HIGH),
    JOURNAL(1, 10, Priority.LOW),
    /** Cursors, reported keys, timers and waiting polls. */
    FEEDS(3, 30, Priority.NORMAL),
    /** Events that are being read or await delivery. */
    WATCH_EVENTS(2, 8, Priority.HIGH),
    ARCHIVE(3, 10, Priority.LOW),
    /** Records that a restore has read. The node serves no clients meanwhile. */
    RESTORE(0, 10, Priority.HIGH),
    /** The scratch cluster of the warm-up. */
    WARM_UP(0, 100, Priority.HIGH),
    /** Records that are being sent to or imported from a linked cluster. */
    LINK(1, 10, Priority.NORMAL),
    /** Large messages of a linked cluster, which must not wait behind those of clients. */
    LINK_INPUT(1, 6, Priority.NORMAL),
    /** Client connections, and their input before it is admitted. */
    CONNECTIONS(2, 20, Priority.HIGH),
    /** Small requests, and the results that batches and pages have collected. */
    REQUESTS(2, 14, Priority.HIGH),
    LARGE_REQUESTS(3, 6, Priority.LOW),
    /** Key searches. */
    LISTINGS(1, 10, Priority.HIGH),
    /** The cursors and scripts of the Redis port. */
    REDIS_CACHES(0, 8, Priority.LOW),
    /** Large responses that are being converted to JSON. */
    JSON(0, 8, Priority.LOW),
    /** Values for clients, from the start of the read until their delivery. */
    RESPONSES(4, 13, Priority.HIGH),
    /** Values for peers and feeds, from the start of the read until they are sent. */
    PEER_READS(3, 12, Priority.HIGH),
    /** Messages from peers, until they are processed. */
    PEER_INPUT(3, 14, Priority.HIGH),
    /** Requests to peers, until their response arrives. */
    PEER_OUTPUT(3, 24, Priority.HIGH);

    /** The percentage of the heap that no other component can take. */
    final int guaranteedPercent;

    final int maxPercent;

    /** The highest priority with which the component borrows from the shared pool. */
    final Priority borrowing;

    MemoryUse(int guaranteedPercent, int maxPercent, Priority borrowing) {
        this.guaranteedPercent = guaranteedPercent;
        this.maxPercent = maxPercent;
        this.borrowing = borrowing;
    }
}
