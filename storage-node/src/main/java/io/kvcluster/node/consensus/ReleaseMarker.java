package io.kvcluster.node.consensus;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Advances {@link PersistedGroup#released}: the index up to which every entry that releases a key is stored. Releases that
 * are stored while one write of the marker is in flight share the next write. Confined to the share's loop.
 */
final class ReleaseMarker {
    /** Makes the marker durable. */
    interface Writer {
        void write(long released, Runnable durable);
    }

    private final RaftEntryCache entries;
    private final Writer writer;
    private final Consumer<EntryPart> marked;
    /** Releases whose records are stored, by index. */
    private final TreeMap<Long, EntryPart> waiting = new TreeMap<>();

    private long released;
    /** No release up to this index is still waiting to be stored. */
    private long checked;

    private boolean writing;

    /** @param marked receives each release once the durable marker covers it */
    ReleaseMarker(RaftEntryCache entries, long released, Writer writer, Consumer<EntryPart> marked) {
        this.entries = entries;
        this.released = released;
        this.checked = released;
        this.writer = writer;
        this.marked = marked;
    }

    /** The record of a release is durable. */
    void stored(EntryPart entry, long applied) {
        if (entry.index <= released) {
            marked.accept(entry);
        } else {
            waiting.put(entry.index, entry);
            advance(applied);
        }
    }

    /** @param applied the last applied index */
    void advance(long applied) {
        if (writing || waiting.isEmpty()) {
            return;
        }
        checked = Math.max(checked, entries.first() - 1); // dropped entries are stored
        while (checked < waiting.lastKey()
                && (waiting.containsKey(checked + 1) || !entries.isUnstoredRelease(checked + 1, applied))) {
            checked++;
        }
        Long upTo = waiting.floorKey(checked);
        if (upTo != null) {
            writing = true;
            writer.write(upTo, () -> written(upTo));
        }
    }

    private void written(long upTo) {
        released = Math.max(released, upTo);
        Map<Long, EntryPart> covered = waiting.headMap(upTo, true);
        List<EntryPart> done = List.copyOf(covered.values());
        covered.clear();
        writing = false;
        done.forEach(marked);
    }
}
