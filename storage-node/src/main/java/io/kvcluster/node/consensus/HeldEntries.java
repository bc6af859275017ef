package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.replica.Held;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.raft.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The entries that this replica keeps, by index; and by key those whose records the copy of the partition does not have yet. */
final class HeldEntries {
    private final List<HeldEntry> entries = new ArrayList<>();
    private final Map<Key, HeldEntry> newest = new HashMap<>();
    private final RaftMemory memory;
    private long first;
    private long bytes;

    /** @param first index of the next entry */
    HeldEntries(long first, RaftMemory memory) {
        this.memory = memory;
        this.first = first;
    }

    long first() {
        return first;
    }

    long last() {
        return first + entries.size() - 1;
    }

    /** Size in the log of all that are kept, evicted or not. */
    long bytes() {
        return bytes;
    }

    boolean has(long index) {
        return index >= first && index <= last();
    }

    private boolean holds(HeldEntry entry) {
        return has(entry.index) && get(entry.index) == entry;
    }

    HeldEntry get(long index) {
        return entries.get((int) (index - first));
    }

    /**
     * Of a message.
     *
     * @param after index of the entry before them
     * @param entries gets each, in order
     */
    List<Entry> same(long after, List<ByteString> sent, List<HeldEntry> entries) throws UnreadableException {
        List<Entry> known = new ArrayList<>(sent.size());
        long index = after;
        for (ByteString bytes : sent) {
            HeldEntry entry = same(++index, bytes);
            entries.add(entry);
            known.add(entry.entry);
        }
        return known;
    }

    /** The entry of these bytes: the one that is here, if it came before. To compare is much less work than to decode. */
    private HeldEntry same(long index, ByteString bytes) throws UnreadableException {
        if (has(index) && !get(index).isEvicted() && get(index).bytes().equals(bytes)) {
            return get(index);
        }
        return HeldEntry.decode(bytes);
    }

    void add(HeldEntry entry) {
        entry.index = last() + 1;
        entries.add(entry);
        bytes += entry.entry.bytes();
        memory.charge(entry.payloadBytes(), entry.metadataBytes());
        memory.chargeUnstored(entry.unstoredBytes());
        if (entry.key != null) {
            entry.older = newest.put(entry.key, entry);
        }
    }

    /** Entries from this index on are void. */
    void cut(long from) {
        while (last() >= from && !entries.isEmpty()) {
            HeldEntry entry = entries.removeLast();
            removed(entry);
            if (entry.key != null && newest.get(entry.key) == entry) {
                show(entry.key, entry.older);
            }
        }
    }

    private void removed(HeldEntry entry) {
        bytes -= entry.entry.bytes();
        memory.charge(-entry.payloadBytes(), -entry.metadataBytes());
        memory.chargeUnstored(-entry.unstoredBytes());
    }

    private void show(Key key, @Nullable HeldEntry older) {
        if (older == null || older.stored) {
            newest.remove(key);
        } else {
            newest.put(key, older);
        }
    }

    /** The copy has everything up to this index in another way, and nothing follows it here. */
    void restart(long after) {
        cut(first);
        newest.clear();
        first = after + 1;
    }

    /** The copy has the entry's record, so that older ones of the key say nothing any more. */
    void stored(HeldEntry entry) {
        HeldEntry each = entry;
        while (each != null) {
            HeldEntry older = each.older;
            long before = each.payloadBytes();
            memory.chargeUnstored(holds(each) ? -each.unstoredBytes() : 0);
            each.markStored();
            recharge(each, before);
            each = older;
        }
        if (entry.key != null && newest.get(entry.key) == entry) {
            newest.remove(entry.key);
        }
    }

    private void recharge(HeldEntry entry, long payloadBytesBefore) {
        if (holds(entry)) {
            memory.charge(entry.payloadBytes() - payloadBytesBefore, 0);
        }
    }

    /** Evicts the payloads of the durable entries that the predicate selects. */
    void evict(Predicate<HeldEntry> selected) {
        for (HeldEntry entry : entries) {
            if (!entry.isEvicted() && selected.test(entry)) {
                long before = entry.payloadBytes();
                entry.evict();
                recharge(entry, before);
            }
        }
    }

    /** @param loaded the entry at this index, read back from the log */
    void restore(long index, HeldEntry loaded) {
        HeldEntry entry = get(index);
        long before = entry.payloadBytes();
        entry.restore(loaded);
        recharge(entry, before);
    }

    /**
     * The entry releases a key and is on its way into the copy.
     *
     * @param applied as of {@link #ahead}
     */
    @SuppressWarnings("ReferenceEquality") // whether it is this entry that is the newest
    boolean isUnstoredRelease(long index, long applied) {
        if (!has(index)) {
            return false;
        }
        HeldEntry entry = get(index);
        return entry.isRelease && entry.key != null && newest(entry.key, applied) == entry;
    }

    /** Gives up entries up to this index; all of them are stored. */
    void drop(long upTo) {
        int count = (int) (upTo - first + 1);
        if (count > 0) {
            List<HeldEntry> dropped = entries.subList(0, count);
            dropped.forEach(this::removed);
            dropped.clear();
            first = upTo + 1;
        }
    }

    /** @param applied index of the last entry that is committed */
    GroupSide.Ahead ahead(LongSupplier applied) {
        return new GroupSide.Ahead() {
            @Override
            public boolean has(Key key) {
                return newest(key) != null;
            }

            @Override
            public @Nullable Held committed(Key key) {
                HeldEntry entry = newest(key, applied.getAsLong());
                return entry == null || entry.record == null ? null : new Held(entry.record.meta(), entry.encoded());
            }

            @Override
            public void each(BiConsumer<Key, RecordMeta> record) {
                newest.forEach((key, latest) -> {
                    for (HeldEntry entry = latest; entry != null && !entry.stored; entry = entry.older) {
                        record.accept(key, Objects.requireNonNull(entry.meta()));
                    }
                });
            }
        };
    }

    /** The latest entry of the key; null when the copy of the partition has the latest. */
    @Nullable HeldEntry newest(Key key) {
        return newest.get(key);
    }

    /** As {@link #newest}, among entries up to an index. */
    @Nullable HeldEntry newest(Key key, long upTo) {
        HeldEntry entry = newest.get(key);
        while (entry != null && entry.index > upTo) {
            entry = entry.older;
        }
        return entry == null || entry.stored ? null : entry;
    }
}
