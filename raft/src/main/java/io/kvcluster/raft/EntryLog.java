package io.kvcluster.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The terms and sizes of the retained entries, which are those after {@link #start}. */
final class EntryLog {
    private static final int INITIAL_CAPACITY = 16;

    private LogPosition start;
    /** A circular buffer. */
    private @Nullable Entry[] entries = new Entry[INITIAL_CAPACITY];

    private int first;
    private int size;

    EntryLog(LogPosition start, List<Entry> kept) {
        this.start = start;
        kept.forEach(this::add);
    }

    /** The position before the first retained entry. */
    LogPosition start() {
        return start;
    }

    LogPosition last() {
        return size == 0
                ? start
                : new LogPosition(lastIndex(), entry(lastIndex()).term());
    }

    long lastIndex() {
        return start.index() + size;
    }

    /** Returns null if the entry is not in the log or was compacted. */
    @Nullable Term termAt(long index) {
        if (index == start.index()) {
            return start.term();
        }
        return index > start.index() && index <= lastIndex() ? entry(index).term() : null;
    }

    boolean has(LogPosition position) {
        return position.term().equals(termAt(position.index()));
    }

    Entry entry(long index) {
        Entry entry = index > start.index() && index <= lastIndex() ? entries[slot(index)] : null;
        if (entry == null) {
            throw new IllegalStateException("entry " + index + " is not in " + this);
        }
        return entry;
    }

    /** Returns entries from the index on, up to the byte limit, but at least one. */
    List<Entry> entriesFrom(long index, int bytes) {
        List<Entry> found = new ArrayList<>();
        int left = bytes;
        for (long next = index; next <= lastIndex(); next++) {
            Entry entry = entry(next);
            if (!found.isEmpty() && entry.bytes() > left) {
                break;
            }
            found.add(entry);
            left -= entry.bytes();
        }
        return found;
    }

    /** The first retained entry with the same term as the entry at this index. */
    LogPosition firstOfTermAt(long index) {
        Term term = entry(index).term();
        long found = index;
        while (found - 1 > start.index() && entry(found - 1).term().equals(term)) {
            found--;
        }
        return new LogPosition(found, term);
    }

    /** The last entry with this term or an earlier one, or {@link #start} if there is none. */
    LogPosition lastUpTo(Term term) {
        long index = lastIndex();
        while (index > start.index() && entry(index).term().isAfter(term)) {
            index--;
        }
        return index == start.index()
                ? start
                : new LogPosition(index, entry(index).term());
    }

    void add(Entry entry) {
        if (size == entries.length) {
            grow();
        }
        entries[(first + size) & (entries.length - 1)] = entry;
        size++;
    }

    /** Removes the entries from this index on. */
    void truncate(long from) {
        while (lastIndex() >= from && size > 0) {
            entries[slot(lastIndex())] = null;
            size--;
        }
    }

    /** Removes the entries up to and including this index. */
    void compact(long upTo) {
        while (size > 0 && start.index() < upTo) {
            start = new LogPosition(start.index() + 1, entry(start.index() + 1).term());
            entries[first] = null;
            first = (first + 1) & (entries.length - 1);
            size--;
        }
    }

    /** Replaces the log with an empty one that starts after this position. */
    void restart(LogPosition after) {
        entries = new Entry[INITIAL_CAPACITY];
        first = 0;
        size = 0;
        start = after;
    }

    private int slot(long index) {
        return (int) (first + (index - start.index() - 1)) & (entries.length - 1);
    }

    private void grow() {
        @Nullable Entry[] larger = new Entry[entries.length * 2];
        for (int i = 0; i < size; i++) {
            larger[i] = entries[(first + i) & (entries.length - 1)];
        }
        entries = larger;
        first = 0;
    }

    @Override
    public String toString() {
        return "log " + start + ".." + last();
    }
}
