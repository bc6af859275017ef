package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import java.util.List;

/** What other replicas hold, written into one partition's copy, and what is given up there. On the partition's loop. */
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

    /** Merges what another replica durably holds or held: a hint, an exchange. */
    void merge(Key key, KeyRecord record, byte[] bytes, long epoch, WriteListener listener) {
        KeyRecord incoming = Ownership.withoutFence(record);
        byte[] encoded = incoming.equals(record) ? bytes : RecordCodec.encode(incoming);
        Change change = Ownership.ofRepair(incoming, ofOthers(incoming, encoded));
        if (!gate.keeps(OwnershipRule.MERGE_BEHIND_FENCES)) {
            change = Ownership.stoppedByFences(record, change);
        }
        changes.changeLater(key, change, new JudgedWrite(gate, epoch, listener));
    }

    /** Merges what a read is about to answer, which enough replicas have to hold. */
    void writeBack(Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        Change change = ofOthers(incoming, encoded);
        changes.changeLater(
                key,
                incoming.generation() == KeyRecord.OWNED ? change : Ownership.ofQuorum(gate::isWrittenByLeader, change),
                new JudgedWrite(gate, epoch, listener).with(SpacePriority.READ_REPAIR));
    }

    private Change ofOthers(KeyRecord incoming, byte[] encoded) {
        return incoming.generation() != 0
                ? lateWrites.ofGroup(incoming, merging.ofIncoming(incoming, encoded))
                : lateWrites.ofRepair(incoming, merging.ofRest(incoming, encoded));
    }

    /** Merges what a store holds, or hinted, that was given up: the replicas went on without it. */
    void mergeGivenUp(Key key, KeyRecord record, byte[] bytes, long epoch, WriteListener listener) {
        KeyRecord incoming = Ownership.withoutFence(record);
        byte[] encoded = incoming.equals(record) ? bytes : RecordCodec.encode(incoming);
        Change change = incoming.generation() != 0
                ? lateWrites.ofGroupGivenUp(incoming, merging.ofIncoming(incoming, encoded))
                : Ownership.ofRepair(incoming, lateWrites.ofGivenUp(incoming, merging.ofRest(incoming, encoded)));
        changes.changeLater(key, change, new JudgedWrite(gate, epoch, listener));
    }

    KeyRecord join(KeyRecord one, KeyRecord other) {
        return merging.join(Ownership.withoutFence(one), Ownership.withoutFence(other));
    }

    /** Replaces a key whose digest is still the one given by the statement that all it held is gone, whoever decided on it. A fence stays. */
    void bury(Key key, long digest, long epoch, WriteListener listener) {
        Change burial = (meta, full) -> {
            if (meta == null || meta.digest() != digest) {
                return Decision.Covered.COVERED;
            }
            int owner = meta.generation() == KeyRecord.FENCED ? KeyRecord.FENCED : 0;
            KeyRecord gone = new KeyRecord(owner, List.of(), meta.context());
            return new Decision.Append(gone, RecordCodec.encode(gone));
        };
        changes.change(key, burial, new JudgedWrite(gate, epoch, listener));
    }

    /**
     * Puts back a record whose bytes on the disk went bad: its dots and context are known, its values are not.
     *
     * @param found what other replicas hold, merged
     * @param lostUpTo what is not found at or below this stamp is held by no replica, and is given up; 0 while that is not known
     */
    void restore(Key key, KeyRecord found, long lostUpTo, long epoch, RestoreListener listener) {
        Restoring restoring = new Restoring(key, found, forgotten.isFull() ? 0 : lostUpTo, listener);
        changes.change(key, restoring.change(), new JudgedWrite(gate, epoch, restoring));
    }

    /** In a copy that this store is to give up: it stamps nothing there before it is copied anew. */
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

    /** No replica had anything of the key: the record that says so has hidden the damaged one in the log, and goes. */
    private void forgetNothing(Key key) {
        if (!changes.isPending(key)
                && copy.store().lookup(copy.partition(), key) instanceof Lookup.Found held
                && RecordMeta.EMPTY.equals(copy.records().meta(held.meta()))
                && copy.store().forget(copy.partition(), key, held.at())) {
            copy.tree().replaced(key, RecordMeta.EMPTY, null);
        }
    }
}
