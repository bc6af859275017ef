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
    private final ReplicaStorage storage;
    private final PartitionGate gate;
    private final MergeRules merging;
    private final LateWrites lateWrites;
    private final KeyChanges changes;
    private final LostDots lostDots;
    private final ReplicaLifecycle lifecycle;
    private final RaftStateMachine stateMachine;

    RepairWrites(
            ReplicaStorage storage,
            PartitionGate gate,
            MergeRules merging,
            LateWrites lateWrites,
            KeyChanges changes,
            LostDots lostDots,
            ReplicaLifecycle lifecycle,
            RaftStateMachine stateMachine) {
        this.storage = storage;
        this.gate = gate;
        this.merging = merging;
        this.lateWrites = lateWrites;
        this.changes = changes;
        this.lostDots = lostDots;
        this.lifecycle = lifecycle;
        this.stateMachine = stateMachine;
    }

    /** Merges a record from a hint or a repair session. */
    void merge(Key key, KeyRecord record, byte[] bytes, long epoch, WriteListener listener) {
        KeyRecord incoming = OwnershipRules.withoutFence(record);
        byte[] encoded = incoming.equals(record) ? bytes : RecordCodec.encode(incoming);
        Change change = OwnershipRules.guardRepair(incoming, ofOthers(incoming, encoded));
        if (!gate.copies()) {
            change = lateWrites.fenceIfResurrected(incoming, change);
        }
        WriteListener merged = takesOverFence(key, record)
                ? WriteListener.of(() -> stateMachine.storeFence(key, epoch, listener), listener::refused)
                : listener;
        changes.checkEpochAndChange(
                key,
                OwnershipRules.releaseIfFencedSince(record, change),
                new EpochCheckedWrite(gate, epoch, merged).with(priority(key, incoming)));
    }

    /** A state transfer must finish on a full disk, if the replica has only missed the promotions of its keys. */
    private SpacePriority priority(Key key, KeyRecord incoming) {
        RecordView held = incoming.ownership() == KeyOwnership.OWNED ? stateMachine.lookup(key) : null;
        RecordMeta replaced = held == null ? null : held.meta();
        return replaced != null && replaced.valueBytes() >= incoming.valueBytes()
                ? SpacePriority.READ_REPAIR
                : SpacePriority.NORMAL;
    }

    /**
     * <b>Must</b>: a damaged replica takes over the fences that it finds during its repair. It may have lost its own, together with the key's
     * Raft entry, and would then form a leaderless quorum with a replica that missed the promotion. A joining replica had no fence to lose.
     *
     * <p>A single leader does not promote a key of which it has no record, so it resolves a follower's fence only if it has that fence too.
     */
    private boolean takesOverFence(Key key, KeyRecord incoming) {
        return incoming.ownership() == KeyOwnership.FENCED
                && (stateMachine.suspect() || gate.isWrittenByLeader())
                && !gate.copies()
                && !gate.imports(key);
    }

    /** Merges a read's result, which a quorum must hold before the read returns. */
    void writeBack(Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        Change change = ofOthers(incoming, encoded);
        changes.checkEpochAndChange(
                key,
                incoming.ownership() == KeyOwnership.OWNED
                        ? change
                        : OwnershipRules.guardQuorumWrite(gate::isWrittenByLeader, change),
                new EpochCheckedWrite(gate, epoch, listener).with(SpacePriority.READ_REPAIR));
    }

    private Change ofOthers(KeyRecord incoming, byte[] encoded) {
        return incoming.ownership() != KeyOwnership.LEADERLESS
                ? lateWrites.ofGroup(incoming, merging.incomingRecordChange(incoming, encoded))
                : lateWrites.ofRepair(incoming, merging.ofRest(incoming, encoded));
    }

    /** Merges a record or hint from a replaced member. */
    void mergeFromReplacedMember(Key key, KeyRecord record, byte[] bytes, long epoch, WriteListener listener) {
        KeyRecord incoming = OwnershipRules.withoutFence(record);
        byte[] encoded = incoming.equals(record) ? bytes : RecordCodec.encode(incoming);
        Change change = incoming.ownership() != KeyOwnership.LEADERLESS
                ? lateWrites.ofGroupFromReplacedMember(incoming, merging.incomingRecordChange(incoming, encoded))
                : OwnershipRules.guardRepair(
                        incoming, lateWrites.ofReplacedMember(incoming, merging.ofRest(incoming, encoded)));
        changes.checkEpochAndChange(key, change, new EpochCheckedWrite(gate, epoch, listener));
    }

    KeyRecord join(KeyRecord one, KeyRecord other) {
        return merging.join(OwnershipRules.withoutFence(one), OwnershipRules.withoutFence(other));
    }

    /** Removes all versions of the key, regardless of ownership, if its digest is unchanged. A fence is kept. */
    void deleteIfUnchanged(Key key, long digest, long epoch, WriteListener listener) {
        Change burial = (meta, full) -> {
            if (meta == null || meta.digest() != digest) {
                return Decision.Covered.COVERED;
            }
            KeyOwnership owner =
                    meta.ownership() == KeyOwnership.FENCED ? KeyOwnership.FENCED : KeyOwnership.LEADERLESS;
            KeyRecord gone = new KeyRecord(owner, List.of(), meta.context());
            return new Decision.Append(gone, RecordCodec.encode(gone));
        };
        changes.change(key, burial, new EpochCheckedWrite(gate, epoch, listener));
    }

    /**
     * Restores a corrupt record. The index still has its dots and context, but not its values.
     *
     * @param found the other replicas' records, merged
     * @param lostUpTo a missing version at or below this timestamp exists on no replica and is discarded; 0 if unknown
     */
    void restore(Key key, KeyRecord found, long lostUpTo, long epoch, RestoreListener listener) {
        Restoring restoring = new Restoring(key, found, lostDots.isFull() ? 0 : lostUpTo, listener);
        changes.change(key, restoring.change(), new EpochCheckedWrite(gate, epoch, restoring));
    }

    /**
     * For a replica that is being drained. This store coordinates no write there before it receives the partition
     * again.
     */
    void restoreUnchecked(Key key, KeyRecord found, long lostUpTo, RestoreListener listener) {
        Restoring restoring = new Restoring(key, found, lostUpTo, listener);
        changes.change(key, restoring.change(), EpochCheckedWrite.unchecked(gate, restoring));
    }

    private final class Restoring implements WriteListener {
        private final Key key;
        private final RestoreListener listener;
        private final Salvage salvage;

        Restoring(Key key, KeyRecord record, long lostUpTo, RestoreListener listener) {
            KeyRecord found = OwnershipRules.withoutFence(record);
            this.key = key;
            this.listener = listener;
            byte[] encoded = RecordCodec.encode(found);
            this.salvage = new Salvage(found, encoded, merging.incomingRecordChange(found, encoded), lostUpTo, dots -> {
                lifecycle.nextGeneration();
                if (lostDots.add(key, dots)) {
                    storage.store().markWritesDiscarded();
                }
            });
        }

        Change change() {
            return OwnershipRules.behindFence(salvage);
        }

        @Override
        public void durable() {
            if (salvage.hasLost()) {
                removeEmptyRecord(key);
                listener.lost();
            } else {
                listener.restored();
            }
        }

        @Override
        public void refused(Refusal why) {
            if (salvage.hasLost()) {
                lostDots.remove(key);
            }
            listener.refused(why);
        }
    }

    /** No replica had the key. The empty record has superseded the corrupt one in the log and can now be removed. */
    private void removeEmptyRecord(Key key) {
        if (!changes.isPending(key)
                && storage.store().lookup(storage.partition(), key) instanceof Lookup.Found held
                && RecordMeta.EMPTY.equals(storage.records().meta(held.meta()))
                && storage.store().removeFromIndex(storage.partition(), key, held.at())) {
            storage.tree().replaced(key, RecordMeta.EMPTY, null);
        }
    }
}
