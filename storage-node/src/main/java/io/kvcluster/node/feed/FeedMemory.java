package io.kvcluster.node.feed;

import io.kvcluster.node.feed.journal.ByteBudget;

/**
 * The shares of {@link FeedSettings#memoryBytes}. Each use has its own limit, so that none can starve another.
 *
 * @param cursors the state of open feeds; at the limit, new watches are refused
 * @param reports keys that await a read; at the limit, watches of slow clients are ended
 * @param timers expiry timers; at the limit, expiring keys are found by scans instead
 * @param parkingBytes polls that wait on this node
 * @param readBytes reads in flight
 */
record FeedMemory(ByteBudget cursors, ByteBudget reports, ByteBudget timers, long parkingBytes, long readBytes) {
    static FeedMemory of(long bytes) {
        return new FeedMemory(
                new ByteBudget(bytes / 2),
                new ByteBudget(bytes / 10),
                new ByteBudget(bytes / 10),
                bytes / 5,
                bytes / 10);
    }

    long used() {
        return cursors.used() + reports.used() + timers.used();
    }
}
