package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.Location;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from key to {@link IndexEntry} for the partitions of one core loop. The index is derived from the log:
 * if it throws a {@link RuntimeException}, the store discards and rebuilds it.
 *
 * <p>Until {@link #start}, any one thread may use it, and calls may block on the disk. From then on it is confined to
 * its loop, and writes its files in the background.
 */
public interface Index {
    @Nullable IndexEntry get(int partition, Key key);

    /** Stores the entry and returns the key's previous location, or null if it had none. */
    @Nullable Location put(int partition, Key key, IndexEntry entry);

    /** Like {@link #put}, but saves the lookup of the previous location. */
    void insert(int partition, Key key, IndexEntry entry);

    /** Returns up to {@code limit} rows of the range with keys greater than {@code after}, in key order. */
    List<IndexRow> page(int partition, KeyRange range, Optional<Key> after, int limit);

    void remove(int partition, Key key);

    /** Returns true if the background work has fallen behind. Changes still succeed, but callers must not start more. */
    boolean isFull();

    /** Returns the disk space that flushing the memtables and merging all runs would need. */
    long reserveBytes();

    IndexReport report();

    void start();

    /**
     * Writes the current content to disk. Later changes are not part of the result.
     *
     * @param done receives runs that it must release, or empty if they could not be written; runs on the loop
     */
    void snapshot(Consumer<Optional<RunSet>> done);

    /** Stops the background work and releases the runs, without writing anything. */
    void close();

    /** The services that an index needs. The callbacks run on {@link #loop}. */
    interface Host {
        Loop loop();

        Clock clock();

        RunDirectory directory();

        /** Returns the number of keys in the index. */
        long keys();

        boolean isLowOnSpace();

        /**
         * Returns the disk space that a merge may use.
         *
         * @param urgent whether the index would soon be full without the merge
         */
        long freeBytes(boolean urgent);

        /** The memtable will be flushed soon. A checkpoint that starts now needs no flush of its own. */
        void onCheckpointDue();

        /**
         * A merge has finished. Its inputs stay on disk while a checkpoint uses them.
         *
         * @param large whether they are larger than a few memtables
         */
        void onRunsReplaced(boolean large);

        /** Background work has found that the index is damaged. */
        void onFailure(RuntimeException error);
    }
}
