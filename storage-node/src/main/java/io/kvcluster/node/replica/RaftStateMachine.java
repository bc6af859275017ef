package io.kvcluster.node.replica;

import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A partition's replica as the state machine of its Raft group: fences keys, builds the records of new entries, and
 * stores committed ones. Confined to the partition's loop.
 */
public final class RaftStateMachine {
    private final ReplicaStorage storage;
    private final PartitionGate gate;
    private final MergeRules merging;
    private final TimestampSource timestamps;
    private final KeyChanges changes;
    private final DurableReads reads;
    private final ReplicaLifecycle lifecycle;
    private final KeyScans scans;
    private final LateWrites lateWrites;
    private UnstoredEntries unstored = UnstoredEntries.NONE;
    private @Nullable AppliedEntries follower;
    /** Keys that a local leader is promoting, each with its promotion. */
    private final Map<Key, Object> promotions = new HashMap<>();

    /** The Raft entries whose records are not stored yet. */
    public interface UnstoredEntries {
        UnstoredEntries NONE = new UnstoredEntries() {
            @Override
            public boolean has(Key key) {
                return false;
            }

            @Override
            public @Nullable RecordView committed(Key key) {
                return null;
            }

            @Override
            public void forEach(BiConsumer<Key, RecordMeta> record) {}

            @Override
            public void forEachUnapplied(BiConsumer<Key, RecordMeta> record) {}
        };

        /** Whether the key has such an entry, committed or not. */
        boolean has(Key key);

        /** The key's latest applied record; null if it is already stored. */
        @Nullable RecordView committed(Key key);

        /** Visits every record that is not stored yet, committed or not. */
        void forEach(BiConsumer<Key, RecordMeta> record);

        /** Visits the record of every entry that is not applied yet. <b>Must</b>: a key's latest record comes last. */
        void forEachUnapplied(BiConsumer<Key, RecordMeta> record);

        /** An entry that is not known yet can have any version above this timestamp. {@link Long#MAX_VALUE} for none. */
        default long oldestHold() {
            return Long.MAX_VALUE;
        }
    }

    /**
     * A page of Raft-owned keys that can be released.
     *
     * @param next where to continue; empty at the end
     */
    public record Releasable(List<Key> keys, Optional<Key> next) {
        public Releasable {
            keys = List.copyOf(keys);
        }
    }

    RaftStateMachine(
            ReplicaStorage storage,
            PartitionGate gate,
            MergeRules merging,
            TimestampSource timestamps,
            KeyChanges changes,
            DurableReads reads,
            ReplicaLifecycle lifecycle,
            LateWrites lateWrites) {
        this.lifecycle = lifecycle;
        this.lateWrites = lateWrites;
        this.scans = new KeyScans(storage, changes);
        this.storage = storage;
        this.gate = gate;
        this.merging = merging;
        this.timestamps = timestamps;
        this.changes = changes;
        this.reads = reads;
    }

    /** Returns null if this store may hold the partition and accept its records under the current ring. */
    public @Nullable Refusal checkEpoch(long epoch) {
        return gate.check(epoch);
    }

    /** Whether the partition has a single leader, or is changing to or from that mode. */
    public boolean isWrittenByLeader() {
        return gate.isWrittenByLeader();
    }

    /** Whether the replica may have lost any of its records. */
    public boolean suspect() {
        return storage.store().isSuspect(storage.partition());
    }

    /** See {@link io.kvcluster.node.storage.RecordStore#isDamaged}. */
    public boolean damaged() {
        return storage.store().isDamaged(storage.partition());
    }

    /** The data generation, which changes after a restart and whenever records are lost or dropped. */
    public long generation() {
        return lifecycle.generation();
    }

    /** The copy epoch of the last move in which this store started to receive the partition; 0 for none. */
    public long copyEpoch() {
        return storage.store().lastCopyEpoch(storage.partition());
    }

    /** The key's metadata from the index; null while the index is unavailable. */
    public @Nullable RecordView lookup(Key key) {
        return switch (storage.store().lookup(storage.partition(), key)) {
            case Lookup.Absent _ -> RecordView.ABSENT;
            case Lookup.Unavailable _ -> null;
            case Lookup.Found found -> {
                RecordMeta meta = storage.records().meta(found.meta());
                yield meta == null ? null : new RecordView(meta, null);
            }
        };
    }

    /** The metadata that a local read would return; null for none. */
    public @Nullable RecordMeta visibleMeta(Key key) {
        RecordView held = committed(key);
        if (held == null) {
            held = lookup(key);
        }
        return held == null ? null : held.meta();
    }

    /** Reads the durable record with its values. */
    public void read(Key key, ReadListener listener) {
        changes.whenDurable(key, () -> reads.read(key, Integer.MAX_VALUE, 0, listener));
    }

    /** As {@link #read}, but includes committed entries that are not applied yet, and also reads a suspect replica. */
    public void readStored(Key key, ReadListener listener) {
        RecordView committed = committed(key);
        if (committed == null) {
            changes.whenDurable(key, () -> reads.readEvenIfSuspect(key, listener));
        } else {
            listener.onRecord(committed);
        }
    }

    /** For each key with an unapplied Raft entry, committed or not, the latest version in the log. */
    public Map<Key, Long> versionsInLog() {
        Map<Key, Long> versions = new HashMap<>();
        unstored.forEach((key, record) -> versions.merge(key, record.greatestHlc(), Math::max));
        versions.keySet().removeIf(InternalKeys::includes);
        return versions;
    }

    // --- key promotion

    /**
     * Refuses quorum writes of the key until {@link #endPromotion}. Unlike a fence, this does not survive a restart.
     *
     * <p><b>Must</b>: this store coordinates no quorum write of a key that its own leader is promoting. The leader's
     * later timestamps would cover that write as if the promotion had included it.
     */
    public void beginPromotion(Key key, Object owner) {
        promotions.put(key, owner);
    }

    public void endPromotion(Key key, Object owner) {
        promotions.remove(key, owner);
    }

    /**
     * Durably fences the key, after all pending writes, so that this replica refuses further quorum writes.
     *
     * @param listener receives the current record; for a key that the group already owns, the Raft-owned record
     */
    public void fence(Key key, long epoch, ReadListener listener) {
        storeFence(key, epoch, WriteListener.of(() -> readFenced(key, listener), listener::refused));
    }

    void storeFence(Key key, long epoch, WriteListener listener) {
        changes.checkEpochAndChange(
                key,
                (meta, full) -> decideFence(key, meta, full),
                new EpochCheckedWrite(gate, epoch, listener).with(SpacePriority.REPLACEMENT));
    }

    private void readFenced(Key key, ReadListener listener) {
        if (gate.copies()) {
            // The source replicas hold any missing data, and their quorums are fenced too.
            changes.whenDurable(key, () -> reads.readEvenIfSuspect(key, listener));
        } else {
            read(key, listener);
        }
    }

    /**
     * A released key is fenced only after its release is stored. Otherwise log replay after a restart would remove the
     * fence.
     */
    private Decision decideFence(Key key, @Nullable RecordMeta meta, @Nullable KeyRecord full) {
        boolean released = meta != null && meta.ownership() == KeyOwnership.RELEASED && !unstored.has(key);
        if (!released && !OwnershipRules.isLeaderless(meta)) {
            return Decision.Covered.COVERED;
        }
        if (gate.imports(key)) {
            // Must: Raft never controls a key that a linked cluster writes, even for a leader with an older ring.
            return new Decision.Refuse(Refusal.CANNOT_SAY);
        }
        if (meta != null && full == null) {
            return Decision.NeedsValues.NEEDS_VALUES;
        }
        KeyRecord fenced = OwnershipRules.fenced(full == null ? KeyRecord.EMPTY : full);
        return new Decision.Append(fenced, RecordCodec.encode(fenced));
    }

    /** Whether a fence or a Raft record of a key in the range is being written, which a scan would not find yet. */
    public boolean isWritingOwnership(KeyRange range) {
        return changes.hasPendingOwnership(range);
    }

    /** Keys that are fenced but not yet Raft-owned. Each needs a leader to complete its promotion. */
    public List<Key> fencedKeys() {
        return storage.tree().fenced();
    }

    /** Attaches the entries of a newly opened Raft replica. */
    public void attach(UnstoredEntries log) {
        unstored = log;
        promotions.clear();
        onEntriesSkipped();
    }

    /**
     * The lowest timestamp up to {@code wanted} that exists only in the Raft log. No promise may cover it, because
     * repair compares stored records. A record that was promoted unchanged is already stored.
     *
     * <p><b>Must</b>: a lock counts too. The writes of its transaction come later, with a version just above it.
     */
    long oldestUnstoredHlc(long wanted) {
        long[] oldest = {Math.min(oldestOccupiedSlot(), unstored.oldestHold())};
        unstored.forEach((key, record) -> {
            long hlc = record.greatestHlc();
            if (hlc <= wanted && hlc < oldest[0] && !record.siblings().isEmpty()) {
                RecordView held = lookup(key);
                RecordMeta meta = held == null ? null : held.meta();
                boolean there = meta != null
                        && meta.context().covers(record.siblings().getFirst().dot());
                oldest[0] = there ? oldest[0] : hlc;
            }
        });
        return oldest[0];
    }

    // --- internal records

    private long oldestOccupiedSlot() {
        Map<Key, RecordMeta> slots = storedSlots();
        return slots == null
                ? 1
                : slots.values().stream()
                        .filter(slot -> slot.valueBytes() > 0)
                        .mapToLong(RecordMeta::greatestHlc)
                        .min()
                        .orElse(Long.MAX_VALUE);
    }

    private @Nullable Map<Key, RecordMeta> storedSlots() {
        return stored(InternalKeys.ALL_SLOTS, Optional.empty(), InternalKeys.SLOTS);
    }

    private @Nullable SortedMap<Key, RecordMeta> stored(KeyRange range, Optional<Key> after, int rows) {
        if (!(storage.store().scan(storage.partition(), range, after, rows) instanceof RecordStore.Scan.Page page)) {
            return null;
        }
        SortedMap<Key, RecordMeta> found = new TreeMap<>();
        for (IndexRow row : page.rows()) {
            RecordMeta meta = storage.records().meta(row.meta());
            if (meta == null) {
                return null;
            }
            found.put(row.key(), meta);
        }
        return found;
    }

    /**
     * The slots that hold a lock or a decision, or that an unapplied entry changes. Returns null while the index is
     * unavailable.
     */
    public @Nullable Set<Key> slotsInUse() {
        Map<Key, RecordMeta> slots = storedSlots();
        if (slots == null) {
            return null;
        }
        unstored.forEach((key, record) -> {
            if (InternalKeys.ALL_SLOTS.contains(key)) {
                slots.merge(key, record, BinaryOperator.maxBy(Comparator.comparingLong(RecordMeta::greatestHlc)));
            }
        });
        slots.values().removeIf(slot -> slot.valueBytes() == 0);
        unstored.forEachUnapplied((key, record) -> {
            if (InternalKeys.ALL_SLOTS.contains(key)) {
                slots.put(key, record);
            }
        });
        return slots.keySet();
    }

    /** Whether a transaction may have taken effect in other partitions and not yet here, or the reverse. */
    public boolean hasUnfinishedWrites() {
        Set<Key> slots = slotsInUse();
        boolean[] found = {slots == null || !slots.isEmpty()};
        unstored.forEachUnapplied((_, _) -> found[0] = true);
        return found[0];
    }

    /** Thread-safe. */
    public long internalRecords() {
        return storage.tree().internal();
    }

    /** The disk space of the receipts and claims. Thread-safe. */
    public long receiptBytes() {
        return storage.tree().receiptBytes();
    }

    /** Scans up to {@code rows} stored receipts and claims, including deleted ones. Returns null while the index is unavailable. */
    public @Nullable SortedMap<Key, RecordMeta> receipts(Optional<Key> after, int rows) {
        return stored(InternalKeys.ALL_RECEIPTS, after, rows);
    }

    // --- key release

    /** The number of Raft-owned keys that are deleted or have an expiry; 0 until the Merkle tree is built. */
    public long releasable() {
        return storage.tree().releasable();
    }

    /** Scans up to {@code rows} keys for those whose deletion is below the watermark. */
    public Releasable releasable(Optional<Key> after, int rows) {
        return scans.releasable(after, rows);
    }

    /** See {@link RepairableReplica#repairedUpTo}. */
    public long repairedUpTo() {
        return storage.store().repairedUpTo(storage.partition());
    }

    UnstoredEntries unstored() {
        return unstored;
    }

    boolean hasEntry(Key key) {
        return unstored.has(key);
    }

    boolean isClaimed(Key key) {
        return hasEntry(key) || promotions.containsKey(key);
    }

    /**
     * Like {@link UnstoredEntries#committed}, but also null if repair has stored a later record, so that reads never go backward.
     */
    @Nullable RecordView committed(Key key) {
        RecordView committed = unstored.committed(key);
        if (committed == null) {
            return null;
        }
        RecordView held = lookup(key);
        return held != null && isLater(held.meta(), committed.meta()) ? null : committed;
    }

    private static boolean isLater(@Nullable RecordMeta held, @Nullable RecordMeta committed) {
        return held != null
                && committed != null
                && held.ownership() == KeyOwnership.OWNED
                && held.greatestHlc() > committed.greatestHlc();
    }

    // --- Raft writes

    /** Runs {@code then}, usually immediately, once a timestamp above {@code floor} is reserved. */
    public void whenTimestampReserved(long floor, Runnable then) {
        timestamps.whenReady(floor, then);
    }

    /** Issues a dot above {@code floor}. Returns empty while no timestamp is available. */
    public Optional<Dot> nextDot(long floor) {
        return timestamps.next(floor);
    }

    /** From now on, this node and all that hear from it issue only higher timestamps. */
    public void advanceClockPast(long hlc) {
        whenClockIsPast(hlc, () -> {});
    }

    /** See {@link TimestampSource#whenPast}. */
    void whenClockIsPast(long hlc, Runnable then) {
        timestamps.whenPast(hlc, then);
    }

    /**
     * Builds the Raft-owned record that results from a write. Returns empty while no timestamp is available.
     *
     * @param current null for an absent key
     * @param value null for a delete
     */
    public Optional<KeyRecord> buildRecord(@Nullable RecordMeta current, byte @Nullable [] value, Expiry expiry) {
        Context before = current == null ? Context.EMPTY : current.context();
        Optional<Dot> dot = timestamps.next(before.greatestHlc());
        return dot.map(given -> {
            Sibling sibling = merging.sibling(value, expiry, given);
            return new KeyRecord(KeyOwnership.OWNED, List.of(sibling), before.with(given));
        });
    }

    /** Stores a committed record. This is allowed on a full disk, because it lets the Raft entry be compacted. An older record than the stored one changes nothing. */
    public void store(Key key, KeyRecord record, byte[] encoded, WriteListener listener) {
        changes.change(
                key,
                lateWrites.ofGroup(record, merging.incomingRecordChange(record, encoded)),
                EpochCheckedWrite.unchecked(gate, listener)
                        .with(SpacePriority.REPLACEMENT)
                        .alreadyReported(unstored.has(key)));
    }

    /** Reports an applied entry to the change feed. Its record is stored later, and only if it is still the key's latest. */
    public void onApplied(Key key, KeyRecord record) {
        if (follower != null && record.ownership() == KeyOwnership.OWNED && !InternalKeys.includes(key)) {
            follower.onRecord(key, record);
        }
        if (!storage.notifier().isAttached() || InternalKeys.includes(key)) {
            return;
        }
        if (record.ownership() == KeyOwnership.RELEASED) {
            RecordView stored = lookup(key);
            if (stored != null) {
                storage.notifier().replaced(key, stored.meta(), record.meta(), null);
                return;
            }
        }
        storage.notifier().committed(key, record.meta());
    }

    /** Reports an applied marker. */
    public void onClosed(long hlc) {
        if (follower != null) {
            follower.onClosed(hlc);
        }
    }

    /** The replica continues after entries that it did not apply. */
    public void onEntriesSkipped() {
        if (follower != null) {
            follower.onGap();
        }
    }

    void follow(@Nullable AppliedEntries listener) {
        onEntriesSkipped();
        follower = listener;
        onEntriesSkipped();
    }

    /** The node's current HLC time. */
    public long now() {
        return timestamps.now();
    }
}
