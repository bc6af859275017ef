package io.kvcluster.node.storage.log;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A component that stores entries in the log, as seen by compaction. Methods and callbacks run on the log loop. */
public interface LogUser {
    /** Returns the entry types that this user appends. Each type has exactly one user. */
    Collection<? extends EntryType> types();

    /**
     * Reports live bytes by segment number, covering every entry that was durable before the call. An empty result, for
     * example during recovery, suspends compaction.
     */
    void liveBytes(Consumer<Optional<Map<Integer, Long>>> callback);

    /** Starts this user's part of a compaction round. */
    SegmentRewrite beginRewrite();

    /**
     * Runs {@code ready} once nothing that this user has saved outside the log depends on a segment that was removed
     * before the call. The segments stay on disk until then. Callbacks must run in the order of the calls.
     */
    default void beforeDeletion(Runnable ready) {
        ready.run();
    }

    /**
     * Reports that a segment could not be compacted and has corrupt bytes.
     *
     * @param ranges the start and end offset of each corrupt range
     */
    default void onCorruptSegment(SealedSegment segment, List<int[]> ranges) {}
}
