package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This store's replica of one partition, as coordinators use it. All calls and callbacks run on the partition's loop.
 * Each call is checked against the epoch with which it was sent. {@link KeyChanges} executes writes, and {@link
 * DurableReads} executes reads.
 */
public final class PartitionReplica {
    private final PartitionGate gate;
    private final MergeRules merging;
    private final TimestampSource timestamps;
    private final StoredRecords records;
    private final LateWrites lateWrites;
    private final KeyChanges changes;
    private final DurableReads reads;
    private final LostDots lostDots;
    private final ReplicaLifecycle lifecycle;
    private final RepairWrites repairWrites;
    private final RepairableReplica repair;
    private final RaftStateMachine stateMachine;
    private final FeedReplica feed;

    /** @param actor the author of the writes that this store coordinates */
    PartitionReplica(
            ReplicaStorage storage,
            Actor actor,
            EpochGate gate,
            MergeRules merging,
            TimestampSource timestamps,
            ReplicaEvents events,
            LargeReads largeReads,
            MemoryAccount failedWrites) {
        this.gate = new PartitionGate(storage.partition(), gate, storage.store());
        this.merging = merging;
        this.timestamps = timestamps;
        this.records = storage.records();
        this.lostDots = new LostDots(actor);
        this.changes = new KeyChanges(storage, timestamps, lostDots, failedWrites, (before, after) -> {
            if (OwnershipRules.discardsLaterWrite(before, after, actor.storeId())) {
                events.discardedByOwner();
            }
        });
        this.reads = new DurableReads(storage, timestamps, largeReads);
        this.lifecycle = new ReplicaLifecycle(storage, actor, changes);
        Promises promises = new Promises(storage.store(), timestamps);
        this.lateWrites = new LateWrites(storage.partition(), storage.store(), promises, events);
        this.stateMachine =
                new RaftStateMachine(storage, this.gate, merging, timestamps, changes, reads, lifecycle, lateWrites);
        this.feed = new FeedReplica(storage, stateMachine);
        this.repairWrites =
                new RepairWrites(storage, this.gate, merging, lateWrites, changes, lostDots, lifecycle, stateMachine);
        this.repair = new RepairableReplica(
                storage, this.gate, timestamps, promises, lifecycle, changes, reads, repairWrites, stateMachine);
    }

    /** The interface for anti-entropy repair. */
    public RepairableReplica repair() {
        return repair;
    }

    /** The interface for the change feed. */
    public FeedReplica feed() {
        return feed;
    }

    /** The interface for the partition's Raft group. */
    public RaftStateMachine stateMachine() {
        return stateMachine;
    }

    // --- reads

    /**
     * Serves a version query from the index: the key's highest durable dot, or null if it is absent. It does not wait for
     * the writes in flight, because no quorum has counted this replica for them.
     */
    public void queryVersion(Key key, long epoch, Consumer<@Nullable Dot> callback, Consumer<Refusal> refused) {
        Refusal refusal = gate.check(epoch);
        if (refusal == null) {
            changes.whenOwnershipIsDurable(key, () -> reads.queryVersion(key, callback, refused));
        } else {
            refused.accept(refusal);
        }
    }

    /**
     * Reads the durable record. If a version has expired, the store's HLC is durably advanced past the expiry first.
     *
     * @param fullLimit records larger than this many bytes are returned as metadata only
     */
    public void read(Key key, long epoch, int fullLimit, ReadListener listener) {
        read(key, epoch, fullLimit, 0, listener);
    }

    /**
     * @param known the digest of a record that the caller already has, which is then returned as metadata only; 0 for
     *     none
     */
    public void read(Key key, long epoch, int fullLimit, long known, ReadListener listener) {
        Refusal refusal = gate.check(epoch);
        RecordView committed = stateMachine.committed(key);
        if (refusal != null) {
            listener.refused(refusal);
        } else if (committed != null) {
            reads.returnCommitted(committed, fullLimit, listener);
        } else {
            changes.whenDurable(key, () -> reads.read(key, fullLimit, known, listener));
        }
    }

    /**
     * The ownership that a read reports for the key. A key with a Raft entry counts as fenced even if this replica has
     * no fence, for example because it joined after the promotion: the entry may be committed.
     */
    public KeyOwnership ownership(Key key, RecordView held) {
        RecordMeta meta = held.meta();
        KeyOwnership stored = meta == null ? KeyOwnership.LEADERLESS : meta.ownership();
        return stored == KeyOwnership.LEADERLESS && stateMachine.hasEntry(key) ? KeyOwnership.FENCED : stored;
    }

    /** A page of the stored keys in order, including deleted ones. */
    public ListedKeys keys(Optional<Key> after, int limit, long epoch) {
        Refusal refusal = gate.check(epoch);
        return refusal == null ? reads.keys(after, limit) : new ListedKeys.Refused(refusal);
    }

    /** Like {@link #keys}, with each key's version and liveness. */
    public FoundKeys find(KeyRange range, Optional<Key> after, int limit, long epoch) {
        Refusal refusal = gate.check(epoch);
        return refusal == null ? reads.find(range, after, limit) : new FoundKeys.Refused(refusal);
    }

    /** Decodes a stored record. If it is malformed, schedules its repair and returns null. */
    public @Nullable KeyRecord decodeOrReportCorrupt(Key key, byte[] held) {
        return records.record(key, held);
    }

    // --- writes

    /** Merges a client's write from another coordinator. */
    public void write(Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        Refusal refusal = gate.check(epoch);
        if (refusal == null) {
            Change change = refuseIfRaftControlsKey(
                    key, lateWrites.refuseBelowPromise(incoming, merging.incomingRecordChange(incoming, encoded)));
            changes.change(key, change, new EpochCheckedWrite(gate, epoch, listener));
        } else {
            listener.refused(refusal);
        }
    }

    /** Merges a record of the primary into a secondary that has lost data, and whose watermark therefore proves nothing. */
    public void recopy(Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        changes.checkEpochAndChange(
                key, merging.incomingRecordChange(incoming, encoded), new EpochCheckedWrite(gate, epoch, listener));
    }

    /** Merges a record or hint from a replaced member. */
    public void mergeFromReplacedMember(
            Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        repairWrites.mergeFromReplacedMember(key, incoming, encoded, epoch, listener);
    }

    /**
     * Merges a record from read repair or anti-entropy repair. It is acknowledged only after the store's HLC is durably
     * past every expiry that has been reached, so that no later read returns an expired value.
     *
     * @param fromRead true for a read's write-back, which a fenced or Raft-owned key refuses; false for repair
     */
    public void writeBack(
            Key key, KeyRecord incoming, byte[] encoded, long epoch, boolean fromRead, WriteListener listener) {
        WriteListener pastExpiry = WriteListener.of(
                () -> reads.afterExpiryIsDurable(incoming.meta(), listener::durable), listener::refused);
        if (fromRead) {
            repairWrites.writeBack(key, incoming, encoded, epoch, pastExpiry);
        } else {
            repairWrites.merge(key, incoming, encoded, epoch, pastExpiry);
        }
    }

    /** Assigns a timestamp to a client's write, merges it with the current record, and appends the result. */
    public void coordinateWrite(Key key, ClientWrite write, long epoch, CoordinatedWriteListener listener) {
        Refusal refusal = gate.check(epoch);
        if (refusal == null) {
            refusal = checkCanCoordinate(key);
        }
        if (refusal != null) {
            listener.refused(refusal);
            return;
        }
        timestamps.whenReady(
                write.queried().greatestHlc(),
                () -> changes.checkEpochAndChange(
                        key,
                        refuseIfRaftControlsKey(key, merging.clientWriteChange(write)),
                        EpochCheckedWrite.coordinatedHere(gate, epoch, listener)));
    }

    private Change refuseIfRaftControlsKey(Key key, Change change) {
        return OwnershipRules.guardQuorumWrite(() -> stateMachine.isClaimed(key) || gate.isWrittenByLeader(), change);
    }

    private @Nullable Refusal checkCanCoordinate(Key key) {
        if (lifecycle.isEmptied() || (lostDots.has(key) && merging.keepsSiblings())) {
            // This actor lost some of its own versions, and the context of a new write would wrongly supersede them.
            return Refusal.CANNOT_SAY;
        }
        return changes.canTrackFailedWrite(key) ? null : Refusal.DISK_FULL;
    }

    /** The number of keys with a write in flight, for metrics. */
    public int pendingKeys() {
        return changes.pendingKeys();
    }
}
