package io.kvcluster.node.storage;

import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.storage.index.IndexReport;
import io.kvcluster.node.storage.log.CompactionReport;
import io.kvcluster.node.storage.log.LogReport;
import java.util.Map;

/**
 * Statistics of the store, at most two seconds old. The durable LSN is current.
 *
 * @param queued entries that wait for the log loop
 * @param availablePartitions partitions whose index is ready
 * @param lostRecords durable records that were lost, as far as they can be counted
 * @param corruptReads corrupt records found by reads
 * @param indexRebuilds index rebuilds since startup, summed over all core loops
 * @param blockingReads the cache misses that a reader thread served
 * @param liveBytes log bytes that the indexes reference, by segment number
 * @param hints the hints held for other stores
 */
public record StorageReport(
        StoreIdentity identity,
        long durableLsn,
        int queued,
        int partitions,
        int availablePartitions,
        int suspectPartitions,
        long keys,
        long lostRecords,
        long corruptReads,
        long indexRebuilds,
        long cacheHits,
        long cacheMisses,
        long blockingReads,
        IndexReport index,
        Map<Integer, Long> liveBytes,
        CompactionReport compaction,
        HintLog.Report hints,
        LogReport log) {
    public StorageReport {
        liveBytes = Map.copyOf(liveBytes);
    }

    /** Returns true if every partition is available. */
    public boolean indexReady() {
        return availablePartitions == partitions;
    }
}
