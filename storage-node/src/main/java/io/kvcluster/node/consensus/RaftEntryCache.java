package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.RecordView;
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

/** The retained entries of one replica by index, and the records that are not stored yet by key. */
final class RaftEntryCache {
    private final List<RaftEntry> entries = new ArrayList<>();
    private final Map<Key, LoggedRecord> newest = new HashMap<>();
    private final RaftMemory memory;
    private long first;
    private long bytes;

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

    /** The encoded size of all retained entries, including evicted ones. */
    long bytes() {
        return bytes;
    }

    boolean has(long index) {
        return index >= first && index <= last();
    }

    private boolean holds(RaftEntry entry) {
        return has(entry.index) && get(entry.index) == entry;
    }

    RaftEntry get(long index) {
        return entries.get((int) (index - first));
    }

    /**
     * Decodes the entries of an append.
     *
     * @param after the index before the first entry
     * @param entries receives the decoded entries in order
     */
    List<Entry> decodeAll(long after, List<ByteString> sent, List<RaftEntry> entries) throws MalformedMessageException {
        List<Entry> known = new ArrayList<>(sent.size());
        long index = after;
        for (ByteString bytes : sent) {
            RaftEntry entry = decodeOrReuse(++index, bytes);
            entries.add(entry);
            known.add(entry.entry);
        }
        return known;
    }

    /** Reuses the cached entry if the bytes are a retransmission, because comparing is much cheaper than decoding. */
    private RaftEntry decodeOrReuse(long index, ByteString bytes) throws MalformedMessageException {
        if (has(index) && !get(index).isEvicted() && get(index).bytes().equals(bytes)) {
            return get(index);
        }
        return RaftEntry.decode(bytes);
    }

    void add(RaftEntry entry) {
        entry.index = last() + 1;
        entries.add(entry);
        bytes += entry.entry.bytes();
        memory.charge(entry.payloadBytes(), entry.metadataBytes());
        memory.chargeUnstored(entry.unstoredBytes());
        for (LoggedRecord record : entry.records) {
            record.older = newest.put(record.key, record);
        }
    }

    /** Removes the entries from this index on. */
    void truncate(long from) {
        while (last() >= from && !entries.isEmpty()) {
            RaftEntry entry = entries.removeLast();
            removed(entry);
            for (LoggedRecord record : entry.records) {
                if (newest.get(record.key) == record) {
                    restoreNewest(record.key, record.older);
                }
            }
        }
    }

    private void removed(RaftEntry entry) {
        bytes -= entry.entry.bytes();
        memory.charge(-entry.payloadBytes(), -entry.metadataBytes());
        memory.chargeUnstored(-entry.unstoredBytes());
    }

    private void restoreNewest(Key key, @Nullable LoggedRecord older) {
        if (older == null || older.isStored()) {
            newest.remove(key);
        } else {
            newest.put(key, older);
        }
    }

    /** Empties the cache after a state transfer up to this index. */
    void restart(long after) {
        truncate(first);
        newest.clear();
        first = after + 1;
    }

    /** Marks all records of the entry as in {@link #markStored(LoggedRecord)}. */
    void markStored(RaftEntry entry) {
        entry.records.forEach(this::markStored);
        entry.markStored(null);
    }

    /** Marks the record and the key's older records as stored. */
    void markStored(LoggedRecord record) {
        LoggedRecord each = record;
        while (each != null) {
            LoggedRecord older = each.older;
            RaftEntry entry = each.entry;
            long payload = entry.payloadBytes();
            long unstored = entry.unstoredBytes();
            entry.markStored(each);
            memory.chargeUnstored(holds(entry) ? entry.unstoredBytes() - unstored : 0);
            recharge(entry, payload);
            each = older;
        }
        newest.remove(record.key, record);
    }

    private void recharge(RaftEntry entry, long payloadBytesBefore) {
        if (holds(entry)) {
            memory.charge(entry.payloadBytes() - payloadBytesBefore, 0);
        }
    }

    /** Evicts the payloads of the durable entries that the predicate selects. */
    void evict(Predicate<RaftEntry> selected) {
        for (RaftEntry entry : entries) {
            if (!entry.isEvicted() && selected.test(entry)) {
                long before = entry.payloadBytes();
                entry.evict();
                recharge(entry, before);
            }
        }
    }

    /** @param loaded the entry at this index, read back from the log */
    void restore(long index, RaftEntry loaded) {
        RaftEntry entry = get(index);
        long before = entry.payloadBytes();
        entry.restore(loaded);
        recharge(entry, before);
    }

    /**
     * Whether the entry releases a key and its record is not stored yet.
     *
     * @param applied as in {@link #unstored}
     */
    @SuppressWarnings("ReferenceEquality") // compares entry identity
    boolean isUnstoredRelease(long index, long applied) {
        if (!has(index)) {
            return false;
        }
        RaftEntry entry = get(index);
        return entry.isRelease() && newest(entry.records.getFirst().key, applied) == entry.records.getFirst();
    }

    /** Removes the entries up to this index, which must all be stored. */
    void compact(long upTo) {
        int count = (int) (upTo - first + 1);
        if (count > 0) {
            List<RaftEntry> dropped = entries.subList(0, count);
            dropped.forEach(this::removed);
            dropped.clear();
            first = upTo + 1;
        }
    }

    /** @param applied supplies the last applied index */
    RaftStateMachine.UnstoredEntries unstored(LongSupplier applied) {
        return new RaftStateMachine.UnstoredEntries() {
            @Override
            public boolean has(Key key) {
                return newest(key) != null;
            }

            @Override
            public @Nullable RecordView committed(Key key) {
                LoggedRecord logged = newest(key, applied.getAsLong());
                return logged == null || logged.record == null
                        ? null
                        : new RecordView(logged.record.meta(), logged.encoded());
            }

            @Override
            public void forEach(BiConsumer<Key, RecordMeta> record) {
                newest.forEach((key, latest) -> {
                    for (LoggedRecord each = latest; each != null && !each.isStored(); each = each.older) {
                        record.accept(key, Objects.requireNonNull(each.meta()));
                    }
                });
            }

            @Override
            public void forEachUnapplied(BiConsumer<Key, RecordMeta> record) {
                for (long index = Math.max(first, applied.getAsLong() + 1); index <= last(); index++) {
                    for (LoggedRecord each : get(index).records) {
                        RecordMeta meta = each.meta();
                        if (meta != null) {
                            record.accept(each.key, meta);
                        }
                    }
                }
            }
        };
    }

    /** The key's latest record in the log; null if the stored record is current. */
    @Nullable LoggedRecord newest(Key key) {
        return newest.get(key);
    }

    /** Like {@link #newest}, among the entries up to an index. */
    @Nullable LoggedRecord newest(Key key, long upTo) {
        LoggedRecord record = newest.get(key);
        while (record != null && record.entry.index > upTo) {
            record = record.older;
        }
        return record == null || record.isStored() ? null : record;
    }
}
