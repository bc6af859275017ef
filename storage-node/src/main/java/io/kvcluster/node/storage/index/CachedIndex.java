package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.Location;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A write-back heap cache in front of a file index, so that many writes of a hot key cost one put to the file.
 *
 * <p>Delaying the writes is safe: the file is trusted only after {@link #close} has flushed them, and is otherwise
 * rebuilt from the log. The cache is bounded by entries, bytes and dirty entries, and eviction approximates LRU.
 */
final class CachedIndex implements Index {
    private final Index file;
    private final EntryTable entries = new EntryTable();
    /** Dirty rows in the order of their first change. Rows that have become clean are skipped. */
    private final ArrayDeque<Integer> dirtyRows = new ArrayDeque<>();

    private final Bounds bounds;

    /** @param dirtyEntries maximum number of dirty entries */
    record Bounds(int entries, int dirtyEntries, long bytes) {
        /** Minimum size of an entry with a typical key. Smaller entries are bounded by their count. */
        private static final int TYPICAL_ENTRY_BYTES = 160;
        /** Bounds the flush at graceful shutdown, which takes about 10 us per entry. */
        private static final int MAX_DIRTY_ENTRIES = 32_768;

        static Bounds of(long heapBytes) {
            int entries = (int) Math.clamp(heapBytes / TYPICAL_ENTRY_BYTES, 1, Integer.MAX_VALUE);
            return new Bounds(entries, Math.min(entries / 4, MAX_DIRTY_ENTRIES), heapBytes);
        }
    }

    CachedIndex(Index file, Bounds bounds) {
        this.file = file;
        this.bounds = bounds;
    }

    @Override
    public @Nullable IndexEntry get(int partition, Key key) {
        int row = entries.find(partition, key);
        if (row != EntryTable.NONE) {
            entries.markUsed(row);
            return entries.entry(row);
        }
        IndexEntry entry = file.get(partition, key);
        if (entry != null) {
            entries.add(partition, key, entry);
            evictToBounds();
        }
        return entry;
    }

    @Override
    public @Nullable Location put(int partition, Key key, IndexEntry entry) {
        int row = entries.find(partition, key);
        if (row == EntryTable.NONE) {
            IndexEntry before = file.get(partition, key);
            markDirty(entries.add(partition, key, entry));
            evictToBounds();
            return IndexEntry.locationOf(before);
        }
        Location before = entries.at(row);
        entries.set(row, entry);
        entries.markUsed(row);
        markDirty(row);
        return before;
    }

    private void markDirty(int row) {
        if (!entries.isDirty(row)) {
            entries.markDirty(row);
            dirtyRows.add(row);
            if (dirtyRows.size() > bounds.dirtyEntries) {
                flush(dirtyRows.remove());
            }
        }
    }

    private void flush(int row) {
        if (entries.isDirty(row)) {
            entries.markClean(row);
            file.put(entries.partition(row), entries.key(row), entries.entry(row));
        }
    }

    private void evictToBounds() {
        while (entries.size() > bounds.entries || entries.bytes() > bounds.bytes) {
            int row = entries.nextVictim();
            flush(row);
            entries.remove(row);
        }
    }

    @Override
    public List<IndexRow> page(int partition, Optional<Key> after, int limit) {
        for (Iterator<Integer> all = dirtyRows.iterator(); all.hasNext(); ) {
            int row = all.next();
            if (entries.isDirty(row) && entries.partition(row) == partition) {
                all.remove();
                flush(row);
            }
        }
        return file.page(partition, after, limit);
    }

    @Override
    public void remove(int partition, Key key) {
        int row = entries.find(partition, key);
        if (row != EntryTable.NONE) {
            entries.remove(row);
        }
        file.remove(partition, key);
    }

    @Override
    public Load load(int partition) {
        return file.load(partition);
    }

    @Override
    public void preallocate(Executor background) {
        file.preallocate(background);
    }

    @Override
    public void close() {
        dirtyRows.forEach(this::flush);
        dirtyRows.clear();
        file.close();
    }

    @Override
    public void abandon() {
        file.abandon();
    }

    /** Returns the number of cached entries. */
    int cachedEntries() {
        return entries.size();
    }
}
