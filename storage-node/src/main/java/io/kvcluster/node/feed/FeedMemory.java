package io.kvcluster.node.feed;

import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.MemoryAccount;

/**
 * The shares of {@link FeedSettings#memoryBytes}. Each use has its own limit, so that none can starve another.
 *
 * @param cursors the state of open feeds; at the limit, new watches are refused
 * @param reports keys that await a read; at the limit, watches of slow clients are ended
 * @param timers expiry timers; at the limit, expiring keys are found by scans instead
 * @param fingerprints recently delivered states; at the limit, more reports cause a redundant read
 * @param parkingBytes polls that wait on this node
 * @param readBytes reads in flight
 */
record FeedMemory(
        ByteBudget cursors,
        ByteBudget reports,
        ByteBudget timers,
        ByteBudget fingerprints,
        long parkingBytes,
        long readBytes) {
    static FeedMemory of(MemoryAccount account, long bytes) {
        long share = bytes / 32;
        return new FeedMemory(
                new ByteBudget(account, 16 * share),
                new ByteBudget(account, 3 * share),
                new ByteBudget(account, 3 * share),
                new ByteBudget(account, 2 * share),
                6 * share,
                2 * share);
    }

    long used() {
        return cursors.used() + reports.used() + timers.used() + fingerprints.used();
    }
}
