package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.KeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * A write to one partition's replica. The epoch is checked again after the record is durable and before it is
 * acknowledged ({@code ackFence} in the TLA+ models).
 */
class JudgedWrite implements WriteListener {
    private final PartitionGate gate;
    private final long epoch;
    private final WriteListener listener;
    private SpacePriority priority = SpacePriority.NORMAL;

    /** Null unless this node assigns the write's timestamp. */
    private final @Nullable StampListener stamp;

    JudgedWrite(PartitionGate gate, long epoch, WriteListener listener) {
        this(gate, epoch, listener, null);
    }

    private JudgedWrite(PartitionGate gate, long epoch, WriteListener listener, @Nullable StampListener stamp) {
        this.gate = gate;
        this.epoch = epoch;
        this.listener = listener;
        this.stamp = stamp;
    }

    static JudgedWrite stampedHere(PartitionGate gate, long epoch, StampListener listener) {
        return new JudgedWrite(gate, epoch, listener, listener);
    }

    /** A write that no quorum counts, so its epoch is not checked. */
    static JudgedWrite unjudged(PartitionGate gate, WriteListener listener) {
        return new JudgedWrite(gate, 0, listener) {
            @Override
            @Nullable Refusal judge() {
                return null;
            }
        };
    }

    /** Lets the write go ahead on a full disk. */
    JudgedWrite with(SpacePriority onFullDisk) {
        priority = onFullDisk;
        return this;
    }

    SpacePriority priority() {
        return priority;
    }

    /** Returns null if this store may accept the write under the current ring. */
    @Nullable Refusal judge() {
        return gate.judge(epoch);
    }

    /** If true, the record is sent to other replicas before it is durable here. */
    boolean isStampedHere() {
        return stamp != null;
    }

    void stamped(KeyRecord record, byte[] encoded) {
        if (stamp != null) {
            stamp.stamped(record, encoded);
        }
    }

    @Override
    public void durable() {
        Refusal refusal = judge();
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
