package io.kvcluster.node.storage.log;

/**
 * Layout and limits of a log.
 *
 * @param segmentBytes segment size, 16 KiB..1 GiB
 * @param groupBytes maximum size of a commit batch; a larger entry is written in a batch of its own
 * @param queueEntries maximum number of queued entries; further ones are rejected as OVERLOADED
 * @param queueBytes maximum payload bytes of the queued entries
 * @param reserveBytes the disk counts as full when less space than this is free
 * @param compaction compaction thresholds and rate
 */
public record LogConfig(
        Durability durability,
        int segmentBytes,
        int groupBytes,
        int queueEntries,
        long queueBytes,
        long reserveBytes,
        CompactionBounds compaction) {
    private static final int MIN_SEGMENT_BYTES = 16 << 10;
    private static final int MAX_SEGMENT_BYTES = 1 << 30;

    public LogConfig {
        range("segmentBytes", segmentBytes, MIN_SEGMENT_BYTES, MAX_SEGMENT_BYTES);
        range("groupBytes", groupBytes, 1 << 10, segmentBytes);
        range("queueRecords", queueEntries, 1, 1 << 20);
        range("queueBytes", queueBytes, 1 << 10, 1L << 32);
    }

    /**
     * Validates a setting.
     *
     * @throws IllegalArgumentException if the value is outside {@code min..max}, inclusive
     */
    public static void range(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    field + " " + value + " is invalid: must be between " + min + " and " + max);
        }
    }
}
