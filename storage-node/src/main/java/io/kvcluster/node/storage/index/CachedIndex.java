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
 * Keeps the entries that are in use on the heap, in front of an index in files, and writes changed ones out later: a key that
 * is written often costs one put for many. That loses nothing: a file is trusted only after {@link #close}, which writes out all,
 * and otherwise rebuilt from the log. Bounded in entries, bytes and changed entries; one not used for long goes first.
 */
final class CachedIndex implements Index {
    private final Index file;
    private final EntryTable entries = new EntryTable();
    /** Rows to write out, in the order of their first change; one that is no longer changed is passed over. */
    private final ArrayDeque<Integer> changed = new ArrayDeque<>();

    private final Bounds bounds;

    /** @param changed entries that may wait to be written out */
    record Bounds(int entries, int changed, long bytes) {
        /** An entry of a usual key is no smaller; smaller ones are bounded by their number. */
        private static final int USUAL_BYTES = 160;
        /** An orderly end writes out what waits, about 10 us for each. */
        private static final int MOST_CHANGED = 32_768;

        static Bounds of(long heapBytes) {
            int entries = (int) Math.clamp(heapBytes / USUAL_BYTES, 1, Integer.MAX_VALUE);
            return new Bounds(entries, Math.min(entries / 4, MOST_CHANGED), heapBytes);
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
            entries.use(row);
            return entries.entry(row);
        }
        IndexEntry entry = file.get(partition, key);
        if (entry != null) {
            entries.add(partition, key, entry);
            keepWithinBounds();
        }
        return entry;
    }

    @Override
    public @Nullable Location put(int partition, Key key, IndexEntry entry) {
        int row = entries.find(partition, key);
        if (row == EntryTable.NONE) {
            IndexEntry before = file.get(partition, key);
            change(entries.add(partition, key, entry));
            keepWithinBounds();
            return IndexEntry.placeOf(before);
        }
        Location before = entries.at(row);
        entries.set(row, entry);
        entries.use(row);
        change(row);
        return before;
    }

    private void change(int row) {
        if (!entries.isChanged(row)) {
            entries.change(row);
            changed.add(row);
            if (changed.size() > bounds.changed) {
                writeOut(changed.remove());
            }
        }
    }

    private void writeOut(int row) {
        if (entries.isChanged(row)) {
            entries.isWrittenOut(row);
            file.put(entries.partition(row), entries.key(row), entries.entry(row));
        }
    }

    private void keepWithinBounds() {
        while (entries.size() > bounds.entries || entries.bytes() > bounds.bytes) {
            int row = entries.next();
            writeOut(row);
            entries.remove(row);
        }
    }

    @Override
    public List<Row> page(int partition, Optional<Key> after, int limit) {
        for (Iterator<Integer> all = changed.iterator(); all.hasNext(); ) {
            int row = all.next();
            if (entries.isChanged(row) && entries.partition(row) == partition) {
                all.remove();
                writeOut(row);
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
    public void growAhead(Executor background) {
        file.growAhead(background);
    }

    @Override
    public void close() {
        changed.forEach(this::writeOut);
        changed.clear();
        file.close();
    }

    @Override
    public void abandon() {
        file.abandon();
    }

    /** Entries on the heap. */
    int cached() {
        return entries.size();
    }
}
