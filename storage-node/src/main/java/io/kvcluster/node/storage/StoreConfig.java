package io.kvcluster.node.storage;

import io.kvcluster.node.storage.hints.HintBounds;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.CompactionBounds;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.LogConfig;

/**
 * How a store is laid out and bounded. Sizes in bytes.
 *
 * @param partitions of the cluster, 1..4096; fixed at the store's first start
 * @param segmentBytes length of a log segment, 16 KiB..1 GiB
 * @param groupBytes what one group takes from the queue at most (a larger record goes alone)
 * @param queueRecords appends that wait for the log thread; more are refused as OVERLOADED
 * @param queueBytes their bytes
 * @param cacheBytes records kept in memory, over all loops
 * @param indexReserveBytes space kept free for the next growth of the indexes of all loops, beside two segments
 * @param readerThreads threads that read records from disk
 * @param readerQueue reads that wait for them
 * @param hints how many writes are kept for other stores
 * @param compaction when and how fast
 */
public record StoreConfig(
        int partitions,
        Durability durability,
        int segmentBytes,
        int groupBytes,
        int queueRecords,
        long queueBytes,
        long cacheBytes,
        long indexReserveBytes,
        int readerThreads,
        int readerQueue,
        HintBounds hints,
        CompactionBounds compaction) {
    public static final int MAX_META_BYTES = 1 << 20;

    private static final long SMALL_DISK_BYTES = 512L << 20;
    private static final int SMALL_SEGMENT_BYTES = 8 << 20;

    public StoreConfig {
        LogConfig.range("partitions", partitions, 1, 4096);
        LogConfig.range("cacheBytes", cacheBytes, 0, 1L << 40);
        LogConfig.range("indexReserveBytes", indexReserveBytes, 0, 1L << 40);
        LogConfig.range("readerThreads", readerThreads, 1, 64);
        LogConfig.range("readerQueue", readerQueue, 1, 1 << 20);
        log(durability, segmentBytes, groupBytes, queueRecords, queueBytes, indexReserveBytes, compaction);
    }

    /** The values of production. */
    public static StoreConfig of(int partitions, Durability durability, long cacheBytes) {
        return of(partitions, durability, cacheBytes, 1);
    }

    /** @param loops core loops, each with an index */
    public static StoreConfig of(int partitions, Durability durability, long cacheBytes, int loops) {
        return new StoreConfig(
                partitions,
                durability,
                64 << 20,
                4 << 20,
                32_768,
                64L << 20,
                cacheBytes,
                IndexFactory.mapDbGrowthBytes(loops),
                2,
                4_096,
                HintBounds.USUAL,
                CompactionBounds.USUAL);
    }

    /** With segments that fit a disk of this size: else the space that is kept free would be all of a small one. */
    public StoreConfig on(long diskBytes) {
        return diskBytes >= SMALL_DISK_BYTES
                ? this
                : new StoreConfig(
                        partitions,
                        durability,
                        Math.min(segmentBytes, SMALL_SEGMENT_BYTES),
                        groupBytes,
                        queueRecords,
                        queueBytes,
                        cacheBytes,
                        indexReserveBytes,
                        readerThreads,
                        readerQueue,
                        hints,
                        compaction);
    }

    /** What the log needs of it. */
    LogConfig log() {
        return log(durability, segmentBytes, groupBytes, queueRecords, queueBytes, indexReserveBytes, compaction);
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
