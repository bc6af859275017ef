package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The parts of entries that one share has not stored yet, by index, and their records by key. Confined to the share's loop. */
final class RaftEntryCache {
    private final List<EntryPart> entries = new ArrayList<>();

    /** The share's own proposals that the log has not appended yet, in order. Operations see them after all entries. */
    private final Deque<EntryPart> pending = new ArrayDeque<>();

    /** By partition. */
    private final Map<Integer, Map<Key, LoggedRecord>> newest = new HashMap<>();

    private final RaftMemory memory;
    private long first;

    /** @param first the index of the next entry */
    RaftEntryCache(long first, RaftMemory memory) {
        this.memory = memory;
        this.first = first;
    }

    long first() {
        return first;
    }

    long last() {
        return first + entries.size() - 1;
    }

    boolean has(long index) {
        return index >= first && index <= last();
    }

    private boolean holds(EntryPart entry) {
        return has(entry.index) && get(entry.index) == entry;
    }

    EntryPart get(long index) {
        return entries.get((int) (index - first));
    }

    void addPending(EntryPart entry) {
        pending.add(entry);
        added(entry);
    }

    /** Adds the next entry of the log, which may be the oldest pending one. */
    void add(EntryPart entry) {
        entry.index = last() + 1;
        entries.add(entry);
        if (pending.peek() == entry) {
            pending.remove();
        } else {
            added(entry);
        }
    }

    private void added(EntryPart entry) {
        memory.charge(entry.payloadBytes(), entry.metadataBytes());
        memory.chargeUnstored(entry.unstoredBytes());
        for (LoggedRecord record : entry.records) {
            record.older = newestOf(record.partition).put(record.key, record);
        }
        entry.whenKnown.forEach(Runnable::run);
        entry.whenKnown.clear();
    }

    private Map<Key, LoggedRecord> newestOf(int partition) {
        return newest.computeIfAbsent(partition, _ -> new HashMap<>());
    }

    /** Removes the proposals that the log will never append. */
    void dropPending() {
        while (!pending.isEmpty()) {
            undo(pending.removeLast());
        }
    }

    /** Removes the entries from this index on. */
    void truncate(long from) {
        while (last() >= from && !entries.isEmpty()) {
            undo(entries.removeLast());
        }
    }

    private void undo(EntryPart entry) {
        removed(entry);
        for (LoggedRecord record : entry.records) {
            LoggedRecord older = record.older;
            if (older == null || older.isStored()) {
                newestOf(record.partition).remove(record.key, record);
            } else {
                newestOf(record.partition).replace(record.key, record, older);
            }
        }
    }

    private void removed(EntryPart entry) {
        memory.charge(-entry.payloadBytes(), -entry.metadataBytes());
        memory.chargeUnstored(-entry.unstoredBytes());
    }

    /** Removes all entries, and continues after this index. */
    void restart(long after) {
        dropPending();
        truncate(first);
        newest.clear();
        first = after + 1;
    }

    /** Marks all records of the entry as in {@link #markStored(LoggedRecord)}. */
    void markStored(EntryPart entry) {
        entry.records.forEach(this::markStored);
        entry.markStored(null);
    }

    /** Marks the record and the key's older records as stored. */
    void markStored(LoggedRecord record) {
        LoggedRecord each = record;
        while (each != null) {
            LoggedRecord older = each.older;
            EntryPart entry = each.entry;
            long payload = entry.payloadBytes();
            long unstored = entry.unstoredBytes();
            entry.markStored(each);
            if (entry.isStored() && holds(entry)) {
                memory.chargeUnstored(-unstored);
                memory.charge(-payload, 0);
            }
            each = older;
        }
        newestOf(record.partition).remove(record.key, record);
    }

    /** Evicts the records of the durable entries that the predicate selects. */
    void evict(Predicate<EntryPart> selected) {
        for (EntryPart entry : entries) {
            if (entry.payloadBytes() > 0 && selected.test(entry)) {
                memory.charge(-entry.payloadBytes(), 0);
                entry.evict();
            }
        }
    }

    /** @param loaded the part at this index, read back from the log. It is ignored if the entry is no longer there. */
    void restore(long index, EntryPart loaded) {
        if (has(index) && get(index).isEvicted() && get(index).entry.equals(loaded.entry)) {
            get(index).restore(loaded);
            memory.charge(get(index).payloadBytes(), 0);
        }
    }

    /**
     * Whether the entry releases a key and its record is not stored yet.
     *
     * @param applied the last applied index
     */
    @SuppressWarnings("ReferenceEquality") // compares entry identity
    boolean isUnstoredRelease(long index, long applied) {
        if (!has(index) || !get(index).isRelease()) {
            return false;
        }
        LoggedRecord release = get(index).records.getFirst();
        return newest(release.partition, release.key, applied) == release;
    }

    /** Removes the entries up to this index, which must all be stored. */
    void compact(long upTo) {
        int count = (int) (upTo - first + 1);
        if (count > 0) {
            List<EntryPart> dropped = entries.subList(0, count);
            dropped.forEach(this::removed);
            dropped.clear();
            first = upTo + 1;
        }
    }

    /** Visits each record of the partition that is not stored yet. Those of one key come newest first. */
    void forEachUnstored(int partition, Consumer<LoggedRecord> visitor) {
        for (LoggedRecord latest : newestOf(partition).values()) {
            for (LoggedRecord each = latest; each != null && !each.isStored(); each = each.older) {
                visitor.accept(each);
            }
        }
    }

    /** The key's latest record in the log; null if the stored record is current. */
    @Nullable LoggedRecord newest(int partition, Key key) {
        return newestOf(partition).get(key);
    }

    /** Like {@link #newest}, among the entries up to an index. */
    @Nullable LoggedRecord newest(int partition, Key key, long upTo) {
        LoggedRecord record = newest(partition, key);
        while (record != null && record.entry.index > upTo) {
            record = record.older;
        }
        return record == null || record.isStored() ? null : record;
    }
}
