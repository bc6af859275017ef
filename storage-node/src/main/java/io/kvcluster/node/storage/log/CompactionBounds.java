package io.kvcluster.node.storage.log;

import java.util.concurrent.TimeUnit;

/**
 * Compaction thresholds and rate. The rate rises with space amplification, the ratio of sealed bytes to live bytes; see
 * {@link #urgency}.
 *
 * @param belowLivePercent a sealed segment is compacted when its live percentage is below this value, 1..90; see {@link #liveThresholdPercent}
 * @param bytesPerSecond rate at which segments are read while space amplification is low; see {@link #pauseNanos}
 * @param minLogBytes up to this log size, only nearly empty segments are compacted; reduced on a small disk
 */
public record CompactionBounds(int belowLivePercent, long bytesPerSecond, long minLogBytes) {
    /** Live-percentage threshold while free space is below the reserve. */
    static final int LOW_SPACE_LIVE_PERCENT = 90;

    /**
     * Live-percentage threshold above {@link #LOW_AMPLIFICATION}, where some segment is always below it. Compaction then
     * follows the writes. The segments of a bulk load would otherwise reach the normal threshold all at once.
     */
    static final int URGENT_LIVE_PERCENT = 65;

    /**
     * Space amplification up to which compaction runs at its base rate. A segment that is compacted later has less live
     * data to relocate, so the rate stays low while amplification is far from its bound of 2.
     */
    static final double LOW_AMPLIFICATION = 1.55;

    static final double HIGH_AMPLIFICATION = 1.85;
    static final double MAX_URGENCY = 16;

    /** The least size with which an entry counts against the base rate, because the CPU time depends on the number of entries. */
    private static final int MIN_ENTRY_BYTES = 4 << 10;

    private static final int NEARLY_EMPTY_LIVE_PERCENT = 5;
    private static final int MIN_LOG_DISK_DIVISOR = 32;

    /** Production defaults. */
    public static final CompactionBounds DEFAULT = new CompactionBounds(50, 32L << 20, 192L << 20);

    public CompactionBounds {
        LogConfig.checkRange("compaction.belowLivePercent", belowLivePercent, 1, LOW_SPACE_LIVE_PERCENT);
        LogConfig.checkRange("compaction.bytesPerSecond", bytesPerSecond, 1 << 10, 1L << 40);
        LogConfig.checkRange("compaction.minLogBytes", minLogBytes, 0, 1L << 40);
    }

    /** Creates bounds that compact a log of any size. */
    public CompactionBounds(int belowLivePercent, long bytesPerSecond) {
        this(belowLivePercent, bytesPerSecond, 0);
    }

    /** Returns the total size of sealed segments up to which only nearly empty ones are compacted on this disk. */
    long effectiveMinLogBytes(long diskBytes) {
        return Math.min(minLogBytes, diskBytes / MIN_LOG_DISK_DIVISOR);
    }

    /**
     * Returns the multiplier for the base rate. It rises linearly from 1 at {@link #LOW_AMPLIFICATION} to its maximum
     * at {@link #HIGH_AMPLIFICATION}, so that compaction settles at a rate that matches the write rate.
     */
    static double urgency(long sealedBytes, long liveBytes) {
        if (sealedBytes <= LOW_AMPLIFICATION * liveBytes) {
            return 1;
        }
        double amplification = (double) sealedBytes / Math.max(1, liveBytes);
        double debt = (amplification - LOW_AMPLIFICATION) / (HIGH_AMPLIFICATION - LOW_AMPLIFICATION);
        return 1 + (MAX_URGENCY - 1) * Math.min(1, debt);
    }

    /**
     * Returns the delay after reading entries. The limit on their number rises with the square of the urgency.
     *
     * @param entries 0 if only the bytes are limited
     */
    long pauseNanos(int bytes, int entries, double urgency) {
        double rate = urgency * bytesPerSecond;
        // Bounded, because the urgency can drop after a large read, and a shutdown waits for the pause.
        double entrySeconds = Math.min(1, (double) entries * MIN_ENTRY_BYTES / urgency / rate);
        return (long) (Math.max(bytes / rate, entrySeconds) * TimeUnit.SECONDS.toNanos(1));
    }

    /**
     * Returns the live percentage below which a segment is compacted now.
     *
     * @param smallLog whether the log is no larger than {@link #effectiveMinLogBytes}
     */
    int liveThresholdPercent(boolean shortOfSpace, boolean smallLog, double urgency) {
        if (shortOfSpace) {
            return LOW_SPACE_LIVE_PERCENT;
        }
        if (smallLog) {
            return NEARLY_EMPTY_LIVE_PERCENT;
        }
        return urgency > 1 ? Math.max(belowLivePercent, URGENT_LIVE_PERCENT) : belowLivePercent;
    }
}
