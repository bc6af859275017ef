package io.kvcluster.node.storage;

/**
 * The outcome of recovery at startup.
 *
 * @param clean whether the last shutdown was graceful
 * @param tailRecords valid entries that were not known to be durable and have now been synced
 * @param tailLost whether invalid bytes were discarded from the unsynced tail, so that peers may have writes that this
 *     store lacks
 * @param damagedSegments number of segments that lost durable entries
 * @param suspectPartitions number of suspect partitions after recovery
 * @param indexFound whether a checkpoint matches the log; the index is still rebuilt if its files are damaged
 * @param millis duration of log recovery
 */
public record RecoveryReport(
        boolean clean,
        long lastLsn,
        long tailRecords,
        boolean tailLost,
        int damagedSegments,
        int suspectPartitions,
        boolean indexFound,
        long millis) {}
