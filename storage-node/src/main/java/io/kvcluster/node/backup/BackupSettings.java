package io.kvcluster.node.backup;

import com.google.common.collect.Comparators;
import io.kvcluster.node.version.Hlc;
import java.time.Duration;

/**
 * The settings of archiving on one node.
 *
 * @param rpo the recovery point objective; log objects are sealed three times as often
 * @param roundInterval the distance between recovery points
 * @param bufferBytes with this much data waiting for an upload, the feeds pause
 * @param snapshotBytesPerSecond the limit for reading a snapshot
 * @param snapshotInterval the maximum age of a partition's latest snapshot
 * @param minLogBytes a smaller log does not cause a new snapshot, even if it is larger than the latest one
 * @param maxHold how long an archive that is behind may delay the collection of tombstones
 * @param maxUploadDelay objects that could not be uploaded for this long are discarded, and their chains end
 */
public record BackupSettings(
        Duration rpo,
        Duration roundInterval,
        long bufferBytes,
        long snapshotBytesPerSecond,
        Duration snapshotInterval,
        long minLogBytes,
        Duration maxHold,
        Duration maxUploadDelay) {
    /** Objects wait for their upload as long as the hold lasts, but not so long that retention could delete their parents. */
    public BackupSettings(
            Duration rpo,
            Duration roundInterval,
            long bufferBytes,
            long snapshotBytesPerSecond,
            Duration snapshotInterval,
            long minLogBytes,
            Duration maxHold) {
        this(
                rpo,
                roundInterval,
                bufferBytes,
                snapshotBytesPerSecond,
                snapshotInterval,
                minLogBytes,
                maxHold,
                Comparators.min(maxHold, Retention.MIN_AGE.dividedBy(2)));
    }
    /** The number of the first cut that can include the timestamp. */
    long intervalOf(long hlc) {
        return Math.ceilDiv(Hlc.millis(hlc), roundInterval.toMillis());
    }

    /** The size at which a snapshot part or a log object is sealed. */
    long objectBytes() {
        return bufferBytes / 4;
    }
}
