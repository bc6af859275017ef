package io.kvcluster.node.replica;

import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One partition's copy as the partition's Raft group uses it: it takes keys over, and applies what the group decided. On the partition's loop. */
public final class GroupSide {
    private final StoredCopy copy;
    private final PartitionGate gate;
    private final Merging merging;
    private final StampSource stamps;
    private final KeyChanges changes;
    private final DurableReads reads;
    private final CopyLife life;
    private final KeyScans scans;
    private final LateWrites lateWrites;
    private Ahead ahead = Ahead.NOTHING;
    /** Keys that a leader here takes over, each with who does. */
    private final Map<Key, Object> held = new HashMap<>();

    /** What the group's log has, and the copy not yet. */
    public interface Ahead {
        Ahead NOTHING = new Ahead() {
            @Override
            public boolean has(Key key) {
                return false;
            }

            @Override
            public @Nullable Held committed(Key key) {
                return null;
            }

            @Override
            public void each(BiConsumer<Key, RecordMeta> record) {}
        };

        /** An entry of the key, be it committed or not. */
        boolean has(Key key);

        /** The key's latest record that is committed and durable here; null when the copy has it. */
        @Nullable Held committed(Key key);

        /** Every record that the copy does not have durably yet, committed or not. */
        void each(BiConsumer<Key, RecordMeta> record);
    }

    /**
     * Keys that the group decides on and could give back.
     *
     * @param next where to go on; empty at the end
     */
    public record Releasable(List<Key> keys, Optional<Key> next) {
        public Releasable {
            keys = List.copyOf(keys);
        }
    }

    GroupSide(
            StoredCopy copy,
            PartitionGate gate,
            Merging merging,
            StampSource stamps,
            KeyChanges changes,
            DurableReads reads,
            CopyLife life,
            LateWrites lateWrites) {
        this.life = life;
        this.lateWrites = lateWrites;
        this.scans = new KeyScans(copy, changes);
        this.copy = copy;
        this.gate = gate;
        this.merging = merging;
        this.stamps = stamps;
        this.changes = changes;
        this.reads = reads;
    }

    /** Null: the ring in use lets this store hold the partition, and what it takes stays. */
    public @Nullable Refusal judge(long epoch) {
        return gate.judge(epoch);
    }

    /** The copy may lack anything that it held. */
    public boolean suspect() {
        return copy.store().suspect(copy.partition());
    }

    /** As {@link io.kvcluster.node.storage.RecordStore#damaged}. */
    public boolean damaged() {
        return copy.store().damaged(copy.partition());
    }

    /** Names what is held: another number after a restart, and after records were lost or dropped. */
    public long life() {
        return life.number();
    }

    /** The move for which this store last began to copy the partition; 0 for none. */
    public long copyBegun() {
        return copy.store().copyBegun(copy.partition());
    }

    /** What the index says of the key, without values; null while it cannot say. */
    public @Nullable Held known(Key key) {
        return switch (copy.store().lookup(copy.partition(), key)) {
            case Lookup.Absent _ -> Held.NOTHING;
            case Lookup.CannotSay _ -> null;
            case Lookup.Found found -> {
                RecordMeta meta = copy.records().meta(found.meta());
                yield meta == null ? null : new Held(meta, null);
            }
        };
    }

    /** What a read here answers, without values; null for nothing. */
    public @Nullable RecordMeta shown(Key key) {
        Held held = committed(key);
        if (held == null) {
            held = known(key);
        }
        return held == null ? null : held.meta();
    }

    /** What is durably held, with its values. */
    public void read(Key key, ReadListener listener) {
        changes.whenDurable(key, () -> reads.read(key, Integer.MAX_VALUE, 0, listener));
    }

    /** As {@link #read}, but includes committed entries that are not applied yet, and also reads a suspect replica. */
    public void readStored(Key key, ReadListener listener) {
        Held decided = committed(key);
        if (decided == null) {
            changes.whenDurable(key, () -> reads.readAnyway(key, listener));
        } else {
            listener.held(decided);
        }
    }

    /** For each key with an unapplied Raft entry, committed or not, the latest version in the log. */
    public Map<Key, Long> versionsInLog() {
        Map<Key, Long> versions = new HashMap<>();
        ahead.each((key, record) -> versions.merge(key, record.greatestHlc(), Math::max));
        return versions;
    }

    // --- a key is taken over

    /**
     * This replica takes nothing of a quorum for the key until {@link #letGo}. No fence: a restart ends it. <b>Must</b>: what this store stamps for a
     * quorum while a leader here takes the key over, the leader's own stamps would cover, as if it had been taken over too.
     */
    public void hold(Key key, Object owner) {
        held.put(key, owner);
    }

    public void letGo(Key key, Object owner) {
        held.remove(key, owner);
    }

    /**
     * From the answer on this replica takes nothing of a quorum for the key: durably, and behind all that is on its way to the disk.
     *
     * @param listener hears what is held; of a key that the group owns already, the owned record
     */
    public void fence(Key key, long epoch, ReadListener listener) {
        changes.changeLater(
                key,
                (meta, full) -> fenced(key, meta, full),
                new JudgedWrite(gate, epoch, new WriteListener() {
                            @Override
                            public void durable() {
                                if (gate.copies()) {
                                    // What is missing here the replicas of before hold, whose quorums are fenced too.
                                    changes.whenDurable(key, () -> reads.readAnyway(key, listener));
                                } else {
                                    read(key, listener);
                                }
                            }

                            @Override
                            public void refused(Refusal why) {
                                listener.refused(why);
                            }
                        })
                        .with(SpacePriority.REPLACEMENT));
    }

    /** One that the group gave back is fenced once that is settled here: what the log repeats after a restart would end the fence. */
    private Decision fenced(Key key, @Nullable RecordMeta meta, @Nullable KeyRecord full) {
        boolean released = meta != null && meta.generation() == KeyRecord.RELEASED && !ahead.has(key);
        if (!released && !Ownership.isOfQuorums(meta)) {
            return Decision.Covered.COVERED;
        }
        if (meta != null && full == null) {
            return Decision.NeedsValues.NEEDS_VALUES;
        }
        KeyRecord fenced = (full == null ? KeyRecord.EMPTY : full).of(KeyRecord.FENCED);
        return new Decision.Append(fenced, RecordCodec.encode(fenced));
    }

    /** Keys that are fenced here and not owned yet. Each of them waits for a leader that ends that. */
    public List<Key> fenced() {
        return copy.tree().fenced();
    }

    /** The group goes on here. */
    public void follow(Ahead log) {
        ahead = log;
        held.clear();
    }

    /**
     * The smallest stamp up to {@code wanted} that only the log has: no promise may cover it, since exchanges compare copies. What the group took
     * over as it was is in the copies already.
     */
    long oldestAhead(long wanted) {
        long[] oldest = {Long.MAX_VALUE};
        ahead.each((key, record) -> {
            long its = record.greatestHlc();
            if (its <= wanted && its < oldest[0] && !record.siblings().isEmpty()) {
                Held held = known(key);
                RecordMeta meta = held == null ? null : held.meta();
                boolean there = meta != null
                        && meta.context().covers(record.siblings().getFirst().dot());
                oldest[0] = there ? oldest[0] : its;
            }
        });
        return oldest[0];
    }

    // --- deleted keys are given back

    /** Deleted keys, and keys that expire, which the group decides on; 0 until that is known. */
    public long releasable() {
        return copy.tree().releasable();
    }

    /** Those of which every replica knows, among up to {@code rows} keys. */
    public Releasable releasable(Optional<Key> after, int rows) {
        return scans.releasable(after, rows);
    }

    /** As of {@link RepairSide#repairedUpTo}. */
    public long repairedUpTo() {
        return copy.store().repairedUpTo(copy.partition());
    }

    boolean hasEntry(Key key) {
        return ahead.has(key);
    }

    boolean claims(Key key) {
        return hasEntry(key) || held.containsKey(key);
    }

    /** As {@link Ahead#committed}; null also when another replica gave the copy a later one: what is shown here does not go back. */
    @Nullable Held committed(Key key) {
        Held decided = ahead.committed(key);
        if (decided == null) {
            return null;
        }
        Held held = known(key);
        return held != null && isLater(held.meta(), decided.meta()) ? null : decided;
    }

    private static boolean isLater(@Nullable RecordMeta held, @Nullable RecordMeta decided) {
        return held != null
                && decided != null
                && held.generation() == KeyRecord.OWNED
                && held.greatestHlc() > decided.greatestHlc();
    }

    // --- what the group decides

    /** Runs {@code then}, usually at once, when a stamp greater than {@code floor} may be given. */
    public void whenStampsAreReady(long floor, Runnable then) {
        stamps.whenReady(floor, then);
    }

    /**
     * The owned record that a write makes of the present one; empty while no stamp may be given.
     *
     * @param current null for none
     * @param value null deletes
     */
    public Optional<KeyRecord> written(@Nullable RecordMeta current, byte @Nullable [] value, Expiry expiry) {
        Context before = current == null ? Context.EMPTY : current.context();
        Optional<Dot> dot = stamps.next(before.greatestHlc());
        return dot.map(given -> {
            Sibling sibling = merging.sibling(value, expiry, given);
            return new KeyRecord(KeyRecord.OWNED, List.of(sibling), before.with(given));
        });
    }

    /** Writes a committed record, also on a full disk: it replaces its Raft entry. An older record than the stored one changes nothing. */
    public void apply(Key key, KeyRecord record, byte[] encoded, WriteListener listener) {
        changes.change(
                key,
                lateWrites.ofGroup(record, merging.ofIncoming(record, encoded)),
                JudgedWrite.unjudged(gate, listener).with(SpacePriority.REPLACEMENT));
    }

    /** The time of this node's HLC. */
    public long now() {
        return stamps.now();
    }
}
