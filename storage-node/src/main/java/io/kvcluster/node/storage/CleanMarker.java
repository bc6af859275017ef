package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.LogEnd;

/**
 * The file that marks a graceful shutdown: the log ends exactly here. It is written last at shutdown and durably deleted
 * at startup, before new writes.
 *
 * @param segment number of the active segment
 * @param end number of valid bytes in the active segment
 * @param forgot whether the store discarded a write that this actor timestamped and other stores may hold, so that the
 *     next start needs a new incarnation. Causes are a queued append that was rejected, a dropped partition and a
 *     discarded corrupt record
 */
record CleanMarker(long coveredLsn, int segment, int end, int incarnation, int partitions, boolean forgot) {
    static final String NAME = "clean";

    LogEnd logEnd() {
        return new LogEnd(coveredLsn, segment, end, forgot);
    }
}
