package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.LogEnd;
import java.util.List;

/**
 * The file that marks a graceful shutdown: the log ends exactly here, and the index files cover all of it. It is
 * written last at shutdown and durably deleted at startup, before new writes.
 *
 * @param segment number of the active segment
 * @param end number of valid bytes in the active segment
 * @param forgot whether the store discarded a write that this actor timestamped and other stores may hold, so that the
 *     next start needs a new incarnation. Causes are a queued append that was rejected, a dropped partition and a
 *     discarded corrupt record
 * @param indexes one per core loop; empty if the indexes are not persistent
 */
record CleanMarker(
        long coveredLsn,
        int segment,
        int end,
        int incarnation,
        int partitions,
        boolean forgot,
        List<IndexMark> indexes) {
    static final String NAME = "clean";

    CleanMarker {
        indexes = List.copyOf(indexes);
    }

    LogEnd logEnd() {
        return new LogEnd(coveredLsn, segment, end, forgot);
    }

    /**
     * The state of one core loop's index file when it was closed.
     *
     * @param partitions the partitions in the file, with their key counts
     */
    record IndexMark(String file, long length, int crc, List<PartitionMark> partitions, List<SegmentBytes> liveBytes) {
        IndexMark {
            partitions = List.copyOf(partitions);
            liveBytes = List.copyOf(liveBytes);
        }
    }

    record PartitionMark(int partition, long keys) {}

    record SegmentBytes(int segment, long bytes) {}
}
