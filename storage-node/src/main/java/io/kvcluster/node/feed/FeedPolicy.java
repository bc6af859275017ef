package io.kvcluster.node.feed;

/**
 * How a feed serves one kind of consumer.
 *
 * @param continuous rounds follow each other; otherwise the feed polls only for the rounds that the consumer requests
 * @param deliversExpiries a value that expires is delivered again
 * @param sharesEventMemory values count as undelivered watch events, and large ones wait for that memory
 * @param finishesScans scans are too long to repeat, so the feed retries failed pages and keeps its memory while it is paused
 */
record FeedPolicy(
        boolean continuous,
        boolean deliversExpiries,
        History history,
        boolean sharesEventMemory,
        boolean finishesScans) {
    static final FeedPolicy WATCH = new FeedPolicy(true, true, History.NEEDS_DELETED_KEYS, true, false);
    static final FeedPolicy ARCHIVE = new FeedPolicy(false, false, History.NEEDS_TOMBSTONES, false, false);
    static final FeedPolicy LINK = new FeedPolicy(false, false, History.HOLDS_WATERMARK, false, true);

    /** The response to tombstone collection. */
    enum History {
        /** The feed ends if a scan may have missed a delete. A reported key that has no record is delivered as deleted. */
        NEEDS_DELETED_KEYS,
        /** The feed also ends if the record of a reported key was collected before it was read. */
        NEEDS_TOMBSTONES,
        /**
         * The consumer keeps the watermark at or below the floor, so no change that it needs is collected. Its floors disregard the records
         * that a linked cluster has yet to send.
         */
        HOLDS_WATERMARK
    }

    boolean holdsWatermark() {
        return history == History.HOLDS_WATERMARK;
    }
}
