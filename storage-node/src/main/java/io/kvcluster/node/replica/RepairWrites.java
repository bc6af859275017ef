package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import java.util.List;

/**
 * Writes records from other replicas to one partition's replica, and restores corrupt records. Confined to the
 * partition's loop.
 */
final class RepairWrites {
    private final StoredCopy copy;
    private final PartitionGate gate;
    private final Merging merging;
    private final LateWrites lateWrites;
    private final KeyChanges changes;
    private final Forgotten forgotten;
    private final CopyLife life;

    RepairWrites(
            StoredCopy copy,
            PartitionGate gate,
            Merging merging,
            LateWrites lateWrites,
            KeyChanges changes,
            Forgotten forgotten,
            CopyLife life) {
        this.copy = copy;
        this.gate = gate;
        this.merging = merging;
        this.lateWrites = lateWrites;
        this.changes = changes;
        this.forgotten = forgotten;
        this.life = life;
    }

    /** Merges a record from a hint or a repair session. */
    void merge(Key key, KeyRecord record, byte[] bytes, long epoch, WriteListener listener) {
        KeyRecord incoming = Ownership.withoutFence(record);
        byte[] encoded = incoming.equals(record) ? bytes : RecordCodec.encode(incoming);
        Change change = Ownership.ofRepair(incoming, ofOthers(incoming, encoded));
        if (!gate.keeps(OwnershipRule.MERGE_BEHIND_FENCES)) {
            change = Ownership.stoppedByFences(record, change);
        }
        changes.changeLater(key, change, new JudgedWrite(gate, epoch, listener));
    }

    /** Merges a read's result, which a quorum must hold before the read returns. */
    void writeBack(Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        Change change = ofOthers(incoming, encoded);
        changes.changeLater(
                key,
                incoming.ownership() == KeyOwnership.OWNED
                        ? change
                        : Ownership.ofQuorum(gate::isWrittenByLeader, change),
                new JudgedWrite(gate, epoch, listener).with(SpacePriority.READ_REPAIR));
    }

    private Change ofOthers(KeyRecord incoming, byte[] encoded) {
        return incoming.ownership() != KeyOwnership.LEADERLESS
                ? lateWrites.ofGroup(incoming, merging.ofIncoming(incoming, encoded))
                : lateWrites.ofRepair(incoming, merging.ofRest(incoming, encoded));
    }

    /** Merges a record or hint from a replaced member. */
    void mergeGivenUp(Key key, KeyRecord record, byte[] bytes, long epoch, WriteListener listener) {
        KeyRecord incoming = Ownership.withoutFence(record);
        byte[] encoded = incoming.equals(record) ? bytes : RecordCodec.encode(incoming);
        Change change = incoming.ownership() != KeyOwnership.LEADERLESS
                ? lateWrites.ofGroupGivenUp(incoming, merging.ofIncoming(incoming, encoded))
                : Ownership.ofRepair(incoming, lateWrites.ofGivenUp(incoming, merging.ofRest(incoming, encoded)));
        changes.changeLater(key, change, new JudgedWrite(gate, epoch, listener));
    }

    KeyRecord join(KeyRecord one, KeyRecord other) {
        return merging.join(Ownership.withoutFence(one), Ownership.withoutFence(other));
    }

    /** Removes all versions of the key, regardless of ownership, if its digest is unchanged. A fence is kept. */
    void bury(Key key, long digest, long epoch, WriteListener listener) {
        Change burial = (meta, full) -> {
            if (meta == null || meta.digest() != digest) {
                return Decision.Covered.COVERED;
            }
            KeyOwnership owner =
                    meta.ownership() == KeyOwnership.FENCED ? KeyOwnership.FENCED : KeyOwnership.LEADERLESS;
            KeyRecord gone = new KeyRecord(owner, List.of(), meta.context());
            return new Decision.Append(gone, RecordCodec.encode(gone));
        };
        changes.change(key, burial, new JudgedWrite(gate, epoch, listener));
    }

    /**
     * Restores a corrupt record. The index still has its dots and context, but not its values.
     *
     * @param found the other replicas' records, merged
     * @param lostUpTo a missing version at or below this timestamp exists on no replica and is discarded; 0 if unknown
     */
    void restore(Key key, KeyRecord found, long lostUpTo, long epoch, RestoreListener listener) {
        Restoring restoring = new Restoring(key, found, forgotten.isFull() ? 0 : lostUpTo, listener);
        changes.change(key, restoring.change(), new JudgedWrite(gate, epoch, restoring));
    }

    /**
     * For a replica that is being drained. This store coordinates no write there before it receives the partition
     * again.
     */
    void restoreLeft(Key key, KeyRecord found, long lostUpTo, RestoreListener listener) {
        Restoring restoring = new Restoring(key, found, lostUpTo, listener);
        changes.change(key, restoring.change(), JudgedWrite.unjudged(gate, restoring));
    }

    private final class Restoring implements WriteListener {
        private final Key key;
        private final RestoreListener listener;
        private final Salvage salvage;

        Restoring(Key key, KeyRecord record, long lostUpTo, RestoreListener listener) {
            KeyRecord found = Ownership.withoutFence(record);
            this.key = key;
            this.listener = listener;
            byte[] encoded = RecordCodec.encode(found);
            this.salvage = new Salvage(found, encoded, merging.ofIncoming(found, encoded), lostUpTo, dots -> {
                life.next();
                if (forgotten.add(key, dots)) {
                    copy.store().forgetsStamps();
                }
            });
        }

        Change change() {
            return Ownership.behindFence(salvage);
        }

        @Override
        public void durable() {
            if (salvage.hasLost()) {
                forgetNothing(key);
                listener.lost();
            } else {
                listener.restored();
            }
        }

        @Override
        public void refused(Refusal why) {
            if (salvage.hasLost()) {
                forgotten.remove(key);
            }
            listener.refused(why);
        }
    }

    /** No replica had the key. The empty record has superseded the corrupt one in the log and can now be removed. */
    private void forgetNothing(Key key) {
        if (!changes.isPending(key)
                && copy.store().lookup(copy.partition(), key) instanceof Lookup.Found held
                && RecordMeta.EMPTY.equals(copy.records().meta(held.meta()))
                && copy.store().forget(copy.partition(), key, held.at())) {
            copy.tree().replaced(key, RecordMeta.EMPTY, null);
        }
    }
}
