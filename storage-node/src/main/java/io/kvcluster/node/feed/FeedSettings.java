package io.kvcluster.node.feed;

import java.time.Duration;

/**
 * The limits and intervals of the change feed on one node.
 *
 * @param journalBytes memory for the journals
 * @param memoryBytes memory for all other state of feeds; see {@link FeedMemory}
 * @param maxPageBytes the largest response that a feed requests from a replica
 * @param maxWatches further watches are refused
 * @param pollWait how long a poll waits for a change, and the interval of a watch's keep-alive
 * @param stallAfter a feed fails if it completes no round for this long; at least three times {@code pollWait}
 * @param requestTimeout the timeout of a read or a scan page
 */
public record FeedSettings(
        long journalBytes,
        long memoryBytes,
        int maxPageBytes,
        int maxWatches,
        Duration pollWait,
        Duration stallAfter,
        Duration requestTimeout) {
    public static final FeedSettings DEFAULT = forHeap(256L << 20);

    public static FeedSettings forHeap(long heapBytes) {
        return new FeedSettings(
                Math.min(16L << 20, heapBytes / 10),
                heapBytes / 10 * 3,
                128 << 10,
                1_000,
                Duration.ofSeconds(10),
                Duration.ofSeconds(30),
                Duration.ofSeconds(2));
    }

    /** The interval of a feed's periodic checks. */
    long tickNanos() {
        return pollWait.toNanos() / 10;
    }
}
