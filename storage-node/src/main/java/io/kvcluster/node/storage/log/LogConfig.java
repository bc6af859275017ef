package io.kvcluster.node.storage.log;

/**
 * Layout and limits of a log.
 *
 * @param segmentBytes segment size, 16 KiB..1 GiB
 * @param maxBatchBytes maximum size of a commit batch; a larger entry is written in a batch of its own
 * @param queueEntries maximum number of queued entries; further ones are rejected as OVERLOADED
 * @param queueBytes maximum payload bytes of the queued entries
 * @param reserveBytes the disk counts as full when less space than this is free
 * @param compaction compaction thresholds and rate
 */
public record LogConfig(
        Durability durability,
        int segmentBytes,
        int maxBatchBytes,
        int queueEntries,
        long queueBytes,
        long reserveBytes,
        CompactionBounds compaction) {
    private static final int MIN_SEGMENT_BYTES = 16 << 10;
    private static final int MAX_SEGMENT_BYTES = 1 << 30;

    public LogConfig {
        checkRange("segmentBytes", segmentBytes, MIN_SEGMENT_BYTES, MAX_SEGMENT_BYTES);
        checkRange("groupBytes", maxBatchBytes, 1 << 10, segmentBytes);
        checkRange("queueRecords", queueEntries, 1, 1 << 20);
        checkRange("queueBytes", queueBytes, 1 << 10, 1L << 32);
    }

    /**
     * Validates a setting.
     *
     * @throws IllegalArgumentException if the value is outside {@code min..max}, inclusive
     */
    public static void checkRange(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    field + " " + value + " is invalid: must be between " + min + " and " + max);
        }
    }
}
