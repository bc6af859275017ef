package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.index.IndexRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads a partition's records from disk in slices and compares them with the index. This detects corruption that the
 * caches and the index would hide. Each corrupt record is also reported to {@link StoreListener#corruptRecord}. The
 * caller controls the rate; one slice is one task on a reader thread.
 */
public interface Scrub {
    /** A slice ends early once its records reach this size. */
    int SLICE_BYTES = 4 << 20;

    /**
     * Scrubs one slice. Call on the partition's loop, where {@code done} also runs, once.
     *
     * @param after {@link Slice#next} of the previous slice, or empty for the first
     * @param limit maximum number of keys, 1..10,000
     */
    void scrub(int partition, Optional<Key> after, int limit, Consumer<Result> done);

    /** The result of scrubbing a slice. */
    sealed interface Result {
        /** Nothing was read because the index is being rebuilt or the read queue is full. Retry later. */
        record Unavailable(String why) implements Result {}
    }

    /**
     * A scrubbed slice.
     *
     * @param intact the intact records, without those that were replaced during the scrub
     * @param corrupt the keys whose records are corrupt
     * @param next the cursor for the next slice, or empty at the end of the partition
     */
    record Slice(List<IndexRow> intact, List<Key> corrupt, Optional<Key> next) implements Result {
        public Slice {
            intact = List.copyOf(intact);
            corrupt = List.copyOf(corrupt);
        }
    }
}
