package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.storage.RecordStore;
import org.jspecify.annotations.Nullable;

/** Checks whether one partition's replica may act on a message. Confined to the partition's loop. */
final class PartitionGate {
    private final int partition;
    private final EpochGate gate;
    private final RecordStore store;

    PartitionGate(int partition, EpochGate gate, RecordStore store) {
        this.partition = partition;
        this.gate = gate;
        this.store = store;
    }

    boolean isWrittenByLeader() {
        return gate.isWrittenByLeader(partition);
    }

    boolean imports(Key key) {
        return gate.imports(key);
    }

    boolean copies() {
        return gate.copies(partition);
    }

    /**
     * Returns null if the sender's ring is recent enough and this store holds the partition. A joining store that still
     * has an outdated replica refuses, because anything that it accepted would be dropped with that replica.
     */
    @Nullable Refusal check(long epoch) {
        Refusal refusal = gate.check(partition, epoch);
        if (refusal != null) {
            return refusal;
        }
        long move = gate.joins(partition);
        return move != 0 && store.lastCopyEpoch(partition) != move ? Refusal.CANNOT_SAY : null;
    }
}
