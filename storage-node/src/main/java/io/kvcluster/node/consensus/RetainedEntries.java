package io.kvcluster.node.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The entries that one replica retains, by index. Confined to the log's loop. */
final class RetainedEntries {
    private final List<RaftEntry> entries = new ArrayList<>();
    private final RaftMemory memory;
    private long first;
    private long bytes;

    /** @param first the index of the next entry */
    RetainedEntries(long first, RaftMemory memory) {
        this.memory = memory;
        this.first = first;
    }

    long last() {
        return first + entries.size() - 1;
    }

    /** The encoded size of all retained entries, including evicted ones. */
    long bytes() {
        return bytes;
    }

    boolean has(long index) {
        return index >= first && index <= last();
    }

    RaftEntry get(long index) {
        return entries.get((int) (index - first));
    }

    void add(RaftEntry entry) {
        entry.index = last() + 1;
        entries.add(entry);
        bytes += entry.entry.bytes();
        memory.charge(entry.payloadBytes(), RaftEntry.OVERHEAD_BYTES);
    }

    /** Removes the entries from this index on. */
    void truncate(long from) {
        remove(entries.subList(Math.clamp(from - first, 0, entries.size()), entries.size()));
    }

    /** Removes the entries up to this index, which must all be stored. */
    void compact(long upTo) {
        if (upTo >= first) {
            remove(entries.subList(0, (int) (upTo - first + 1)));
            first = upTo + 1;
        }
    }

    /** Removes all entries, and continues after this index. */
    void restart(long after) {
        truncate(first);
        first = after + 1;
    }

    private void remove(List<RaftEntry> removed) {
        long payload = 0;
        for (RaftEntry entry : removed) {
            bytes -= entry.entry.bytes();
            payload += entry.payloadBytes();
        }
        memory.charge(-payload, -(long) RaftEntry.OVERHEAD_BYTES * removed.size());
        removed.clear();
    }

    /** Evicts the payloads of the durable entries that the predicate selects. A small one would free too little. */
    void evict(Predicate<RaftEntry> selected) {
        for (RaftEntry entry : entries) {
            if (entry.payloadBytes() > RaftEntry.OVERHEAD_BYTES && selected.test(entry)) {
                memory.charge(-entry.payloadBytes(), 0);
                entry.evict();
            }
        }
    }
}
