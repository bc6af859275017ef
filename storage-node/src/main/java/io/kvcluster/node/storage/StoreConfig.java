package io.kvcluster.node.storage;

import io.kvcluster.node.storage.hints.HintBounds;
import io.kvcluster.node.storage.log.CompactionBounds;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.LogConfig;

/**
 * Layout and limits of a store.
 *
 * @param partitions the cluster's partition count, 1..4096; fixed when the store is created
 * @param segmentBytes log segment size, 16 KiB..1 GiB
 * @param maxBatchBytes maximum size of a commit batch; a larger record is written in a batch of its own
 * @param queueRecords maximum number of queued appends; further ones are rejected as OVERLOADED
 * @param queueBytes maximum payload bytes of the queued appends
 * @param cacheBytes total size of the record caches of all core loops
 * @param indexReserveBytes disk space kept free for index files, in addition to two segments
 * @param readerThreads number of threads that read records from disk
 * @param readerQueue maximum number of queued disk reads
 * @param hints limits on the hints held for other stores
 * @param compaction compaction thresholds and rate
 */
public record StoreConfig(
        int partitions,
        Durability durability,
        int segmentBytes,
        int maxBatchBytes,
        int queueRecords,
        long queueBytes,
        long cacheBytes,
        long indexReserveBytes,
        int readerThreads,
        int readerQueue,
        HintBounds hints,
        CompactionBounds compaction) {
    public static final int MAX_META_BYTES = 1 << 20;

    private static final long INDEX_RESERVE_BYTES = 64L << 20;
    private static final long SMALL_DISK_BYTES = 512L << 20;
    private static final int SMALL_SEGMENT_BYTES = 8 << 20;
    private static final int SCRATCH_BATCH_BYTES = 256 << 10;
    private static final int SCRATCH_CACHE_BYTES = 1 << 20;

    public StoreConfig {
        LogConfig.checkRange("partitions", partitions, 1, 4096);
        LogConfig.checkRange("cacheBytes", cacheBytes, 0, 1L << 40);
        LogConfig.checkRange("indexReserveBytes", indexReserveBytes, 0, 1L << 40);
        LogConfig.checkRange("readerThreads", readerThreads, 1, 64);
        LogConfig.checkRange("readerQueue", readerQueue, 1, 1 << 20);
        log(durability, segmentBytes, maxBatchBytes, queueRecords, queueBytes, indexReserveBytes, compaction);
    }

    /** Returns the production defaults. */
    public static StoreConfig of(int partitions, Durability durability, long cacheBytes) {
        return new StoreConfig(
                partitions,
                durability,
                64 << 20,
                4 << 20,
                32_768,
                64L << 20,
                cacheBytes,
                INDEX_RESERVE_BYTES,
                2,
                4_096,
                HintBounds.DEFAULT,
                CompactionBounds.DEFAULT);
    }

    /**
     * Returns a configuration with smaller segments if the disk is small. The reserve would otherwise take the whole
     * disk.
     */
    public StoreConfig forDiskSize(long diskBytes) {
        return diskBytes >= SMALL_DISK_BYTES
                ? this
                : new StoreConfig(
                        partitions,
                        durability,
                        Math.min(segmentBytes, SMALL_SEGMENT_BYTES),
                        maxBatchBytes,
                        queueRecords,
                        queueBytes,
                        cacheBytes,
                        indexReserveBytes,
                        readerThreads,
                        readerQueue,
                        hints,
                        compaction);
    }

    /** Returns a configuration for a temporary store, which uses little memory and disk space. */
    public StoreConfig forScratch() {
        return new StoreConfig(
                partitions,
                durability,
                SMALL_SEGMENT_BYTES,
                SCRATCH_BATCH_BYTES,
                queueRecords,
                queueBytes,
                Math.min(cacheBytes, SCRATCH_CACHE_BYTES),
                0,
                1,
                readerQueue,
                hints,
                compaction);
    }

    LogConfig log() {
        return log(durability, segmentBytes, maxBatchBytes, queueRecords, queueBytes, indexReserveBytes, compaction);
    }

    private static LogConfig log(
            Durability durability,
            int segmentBytes,
            int groupBytes,
            int queueRecords,
            long queueBytes,
            long indexReserveBytes,
            CompactionBounds compaction) {
        long reserveBytes = 2L * segmentBytes + indexReserveBytes;
        return new LogConfig(durability, segmentBytes, groupBytes, queueRecords, queueBytes, reserveBytes, compaction);
    }
}
