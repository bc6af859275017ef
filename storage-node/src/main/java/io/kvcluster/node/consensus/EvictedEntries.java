package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.raft.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads the payloads of one group's evicted entries. Confined to the log's loop. */
final class EvictedEntries {
    private final EntryLoader loader;
    private final int number;
    private final RetainedEntries entries;
    private final Consumer<Runnable> group;
    private boolean unreadable;
    private boolean closed;

    /** @param group runs a task of the group */
    EvictedEntries(EntryLoader loader, int number, RetainedEntries entries, Consumer<Runnable> group) {
        this.loader = loader;
        this.number = number;
        this.entries = entries;
        this.group = group;
    }

    /** The log could not return a durable entry, so the group must be reopened from disk. */
    boolean isUnreadable() {
        return unreadable;
    }

    void close() {
        closed = true;
    }

    /**
     * @param expected the entries from index {@code first} on
     * @param done receives their payloads, in a task of the group; none if one of them is damaged or no longer in the log
     */
    void read(long first, List<Entry> expected, Consumer<List<ByteString>> done) {
        int count = 0;
        for (int i = 0; i < expected.size(); i++) {
            if (isCurrent(first + i, expected.get(i)) && entries.get(first + i).isEvicted()) {
                count = i + 1;
            }
        }
        int requested = count; // later entries may not be durable yet
        loader.load(
                number,
                first,
                requested,
                () -> !closed,
                found -> group.accept(() -> done.accept(join(first, expected, requested, found))));
    }

    private List<ByteString> join(long first, List<Entry> expected, int requested, List<byte[]> found) {
        for (int i = 0; i < expected.size(); i++) {
            if (!isCurrent(first + i, expected.get(i))) {
                return List.of();
            }
        }
        List<ByteString> joined = new ArrayList<>(expected.size());
        for (int i = 0; i < expected.size(); i++) {
            RaftEntry entry = entries.get(first + i);
            if (entry.isEvicted()) {
                entry = i < found.size() ? RaftEntry.decodeOrNull(UnsafeByteOperations.unsafeWrap(found.get(i))) : null;
                if (entry == null || !entry.entry.equals(expected.get(i))) {
                    unreadable |= i < requested; // otherwise it was evicted during the read
                    return List.of();
                }
            }
            joined.add(entry.bytes());
        }
        return joined;
    }

    private boolean isCurrent(long index, Entry expected) {
        return entries.has(index) && entries.get(index).entry.equals(expected);
    }
}
