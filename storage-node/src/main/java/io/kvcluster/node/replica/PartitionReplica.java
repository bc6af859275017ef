package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The copy of one partition that this store holds, as coordinators use it. All calls come on the partition's loop, all listeners are
 * called there. Each call is judged under the epoch that it was sent with; {@link KeyChanges} carries changes out, {@link DurableReads}
 * answers questions, and {@link RepairSide} is the same copy as repair uses it.
 */
public final class PartitionReplica {
    private final PartitionGate gate;
    private final Merging merging;
    private final StampSource stamps;
    private final StoredRecords records;
    private final LateWrites lateWrites;
    private final KeyChanges changes;
    private final DurableReads reads;
    private final Forgotten forgotten;
    private final CopyLife life;
    private final RepairWrites repairWrites;
    private final RepairSide repair;
    private final GroupSide group;

    /**
     * @param actor whose stamps this store gives
     * @param showsDurableOnly false in tests that see whether that is missed
     * @param ownership the same, for each rule
     */
    PartitionReplica(
            StoredCopy copy,
            Actor actor,
            EpochGate gate,
            Merging merging,
            StampSource stamps,
            ReplicaEvents events,
            LargeReads largeReads,
            boolean showsDurableOnly,
            Predicate<OwnershipRule> ownership) {
        this.gate = new PartitionGate(copy.partition(), gate, copy.store(), ownership);
        this.merging = merging;
        this.stamps = stamps;
        this.records = copy.records();
        this.forgotten = new Forgotten(actor);
        this.changes = new KeyChanges(
                copy,
                stamps,
                forgotten,
                (before, after) -> {
                    if (Ownership.discardsLaterWrite(before, after, actor.storeId())) {
                        events.discardedByOwner();
                    }
                },
                showsDurableOnly);
        this.reads = new DurableReads(copy, stamps, largeReads);
        this.life = new CopyLife(copy, actor, changes);
        Promises promises = new Promises(copy.store(), stamps);
        this.lateWrites = new LateWrites(copy.partition(), copy.store(), promises, events);
        this.group = new GroupSide(copy, this.gate, merging, stamps, changes, reads, life, lateWrites);
        this.repairWrites = new RepairWrites(copy, this.gate, merging, lateWrites, changes, forgotten, life);
        this.repair = new RepairSide(copy, this.gate, stamps, promises, life, changes, reads, repairWrites, group);
    }

    /** What repair may see and do here. */
    public RepairSide repair() {
        return repair;
    }

    /** What the partition's Raft group may see and do here. */
    public GroupSide group() {
        return group;
    }

    // --- questions

    /** The greatest dot held, from the index alone; null when the key is unknown. */
    public void question(Key key, long epoch, Consumer<@Nullable Dot> answer, Consumer<Refusal> refused) {
        Refusal refusal = gate.judge(epoch);
        if (refusal == null) {
            changes.whenDurable(key, () -> reads.question(key, answer, refused));
        } else {
            refused.accept(refusal);
        }
    }

    /**
     * What is durably held. When some of it has expired, this store's HLC stays past that before the answer is given.
     *
     * @param fullLimit answer with the record itself when it is at most this many bytes, else with its metadata only
     */
    public void read(Key key, long epoch, int fullLimit, ReadListener listener) {
        read(key, epoch, fullLimit, 0, listener);
    }

    /** @param known digest of a record that the asker holds: the same one is answered with its metadata only. 0: none */
    public void read(Key key, long epoch, int fullLimit, long known, ReadListener listener) {
        Refusal refusal = gate.judge(epoch);
        Held decided = group.committed(key);
        if (refusal != null) {
            listener.refused(refusal);
        } else if (decided != null) {
            reads.show(decided, fullLimit, listener);
        } else {
            changes.whenDurable(key, () -> reads.read(key, fullLimit, known, listener));
        }
    }

    /**
     * The generation that a read reports for the key. A key with a Raft entry counts as fenced even if this replica has no fence, for example
     * because it joined after the takeover: the entry may be committed.
     */
    public int generation(Key key, Held held) {
        RecordMeta meta = held.meta();
        int stored = meta == null ? 0 : meta.generation();
        return stored == 0 && group.hasEntry(key) ? KeyRecord.FENCED : stored;
    }

    /** A page of the keys that are durably held, in their order, whatever their records say. */
    public ListedKeys keys(Optional<Key> after, int limit, long epoch) {
        Refusal refusal = gate.judge(epoch);
        return refusal == null ? reads.keys(after, limit) : new ListedKeys.Refused(refusal);
    }

    /** As {@link #keys}, with what their records say. */
    public FoundKeys find(Optional<Key> after, int limit, long epoch) {
        Refusal refusal = gate.judge(epoch);
        return refusal == null ? reads.find(after, limit) : new FoundKeys.Refused(refusal);
    }

    /** A record that was held here. Null when its bytes are none: then it is known as damaged, and fetched from other replicas. */
    public @Nullable KeyRecord decoded(Key key, byte[] held) {
        return records.record(key, held);
    }

    // --- changes

    /** Merges a client's write that its coordinator sent. */
    public void write(Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        Refusal refusal = gate.judge(epoch);
        if (refusal == null) {
            Change change = ofQuorum(key, lateWrites.ofClient(incoming, merging.ofIncoming(incoming, encoded)));
            changes.change(key, change, new JudgedWrite(gate, epoch, listener));
        } else {
            listener.refused(refusal);
        }
    }

    /** Merges what a store holds, or hinted, that was given up: the replicas went on without it. */
    public void mergeGivenUp(Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        repairWrites.mergeGivenUp(key, incoming, encoded, epoch, listener);
    }

    /**
     * As {@link #write}, for what a read is about to answer: acknowledged only when this store's HLC is, and stays, past each
     * expiry that it has reached, so that no later read sees alive what this one says is gone.
     *
     * @param ofRead false for what repair gives: a key that the partition's group decides on covers it
     */
    public void writeBack(
            Key key, KeyRecord incoming, byte[] encoded, long epoch, boolean ofRead, WriteListener listener) {
        WriteListener pastExpiry = new WriteListener() {
            @Override
            public void durable() {
                reads.pastExpiry(incoming.meta(), listener::durable);
            }

            @Override
            public void refused(Refusal why) {
                listener.refused(why);
            }
        };
        if (ofRead && gate.keeps(OwnershipRule.REFUSE_WRITE_BACKS)) {
            repairWrites.writeBack(key, incoming, encoded, epoch, pastExpiry);
        } else {
            repairWrites.merge(key, incoming, encoded, epoch, pastExpiry);
        }
    }

    /** Stamps a client's write here, merges it with what is held, and appends the result. */
    public void stamp(Key key, ClientWrite write, long epoch, StampListener listener) {
        Refusal refusal = gate.judge(epoch);
        if (refusal == null) {
            refusal = judgeStamp(key);
        }
        if (refusal != null) {
            listener.refused(refusal);
            return;
        }
        stamps.whenReady(
                write.found().greatestHlc(),
                () -> changes.changeLater(
                        key, ofQuorum(key, merging.ofClient(write)), JudgedWrite.stampedHere(gate, epoch, listener)));
    }

    private Change ofQuorum(Key key, Change change) {
        return gate.keeps(OwnershipRule.REFUSE_WRITES)
                ? Ownership.ofQuorum(() -> group.claims(key) || gate.isWrittenByLeader(), change)
                : change;
    }

    private @Nullable Refusal judgeStamp(Key key) {
        if (life.isEmptied() || (forgotten.has(key) && merging.keepsWhatIsUnseen())) {
            // its actor gave stamps here that it no longer holds, and contexts of later ones would cover them
            return Refusal.CANNOT_SAY;
        }
        return changes.mayOwe(key) ? null : Refusal.DISK_FULL;
    }

    /** Keys with a version on its way to the disk; for metrics. */
    public int pendingKeys() {
        return changes.pendingKeys();
    }
}
