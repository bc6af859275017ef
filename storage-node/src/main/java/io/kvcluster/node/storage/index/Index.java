package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.Location;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from key to {@link IndexEntry} for the partitions of one core loop. Confined to that loop. The index is
 * a cache of the log: if it throws a {@link RuntimeException}, the store discards and rebuilds it.
 */
public interface Index {
    @Nullable IndexEntry get(int partition, Key key);

    /** Stores the entry and returns the key's previous location, or null if it had none. */
    @Nullable Location put(int partition, Key key, IndexEntry entry);

    /** Returns up to {@code limit} rows with keys greater than {@code after}, in key order. */
    List<IndexRow> page(int partition, Optional<Key> after, int limit);

    void remove(int partition, Key key);

    /** Starts a bulk load of a partition that has not been accessed yet. Keys must be added in ascending order. */
    Load load(int partition);

    /** Preallocates space. Called periodically; blocking work runs on {@code background}. */
    void preallocate(Executor background);

    /** Flushes all entries and closes the file. */
    void close();

    /** Closes a file that will not be reopened. Does not flush, because writing may have caused the failure. */
    void abandon();

    /** A bulk load of one partition. */
    interface Load {
        void put(Key key, IndexEntry entry);

        /** Completes the load and makes the partition usable. */
        void finish();
    }
}
