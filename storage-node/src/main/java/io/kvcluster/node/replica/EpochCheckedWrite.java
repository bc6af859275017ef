package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.KeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * A write to one partition's replica. The epoch is checked again after the record is durable and before it is
 * acknowledged ({@code ackFence} in the TLA+ models).
 */
class EpochCheckedWrite implements WriteListener {
    private final PartitionGate gate;
    private final long epoch;
    private final WriteListener listener;
    private SpacePriority priority = SpacePriority.NORMAL;
    private boolean alreadyReported;

    /** Null unless this node assigns the write's timestamp. */
    private final @Nullable CoordinatedWriteListener coordinator;

    EpochCheckedWrite(PartitionGate gate, long epoch, WriteListener listener) {
        this(gate, epoch, listener, null);
    }

    private EpochCheckedWrite(
            PartitionGate gate, long epoch, WriteListener listener, @Nullable CoordinatedWriteListener coordinator) {
        this.gate = gate;
        this.epoch = epoch;
        this.listener = listener;
        this.coordinator = coordinator;
    }

    static EpochCheckedWrite coordinatedHere(PartitionGate gate, long epoch, CoordinatedWriteListener listener) {
        return new EpochCheckedWrite(gate, epoch, listener, listener);
    }

    /** A write that no quorum counts, so its epoch is not checked. */
    static EpochCheckedWrite unchecked(PartitionGate gate, WriteListener listener) {
        return new EpochCheckedWrite(gate, 0, listener) {
            @Override
            @Nullable Refusal checkEpoch() {
                return null;
            }
        };
    }

    /** Lets the write go ahead on a full disk. */
    EpochCheckedWrite with(SpacePriority onFullDisk) {
        priority = onFullDisk;
        return this;
    }

    EpochCheckedWrite alreadyReported(boolean reported) {
        alreadyReported = reported;
        return this;
    }

    /** Whether the change feed learned of the record when its Raft entry was applied. */
    boolean isAlreadyReported() {
        return alreadyReported;
    }

    SpacePriority priority() {
        return priority;
    }

    /** Returns null if this store may accept the write under the current ring. */
    @Nullable Refusal checkEpoch() {
        return gate.check(epoch);
    }

    /** If true, the record is sent to other replicas before it is durable here. */
    boolean isCoordinatedHere() {
        return coordinator != null;
    }

    /** See {@link CoordinatedWriteListener#isAbandoned}. */
    boolean isAbandoned() {
        return coordinator != null && coordinator.isAbandoned();
    }

    void versionAssigned(KeyRecord record, byte[] encoded) {
        if (coordinator != null) {
            coordinator.versionAssigned(record, encoded);
        }
    }

    @Override
    public void durable() {
        Refusal refusal = checkEpoch();
        if (refusal == null) {
            listener.durable();
        } else {
            listener.refused(refusal);
        }
    }

    @Override
    public void refused(Refusal why) {
        listener.refused(why);
    }
}
