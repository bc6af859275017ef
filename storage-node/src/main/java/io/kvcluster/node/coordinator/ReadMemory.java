package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.version.RecordMeta;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the memory for a read before it starts. The size comes from the local index. A value that only other replicas
 * have is charged when it arrives. Call on the partition's loop.
 */
final class ReadMemory {
    /** The heap that a read takes besides its values. */
    static final long OVERHEAD_BYTES = 1024;

    /**
     * <b>Must</b>: a read that holds memory waits only for reads of a later stage, which have another account or a higher
     * priority. Otherwise two nodes could fill their memory with reads that wait for each other.
     */
    enum Stage {
        FROM_CLIENT(MemoryUse.RESPONSES, Priority.LOW),
        /** Forwarded to a replica, or for a feed. */
        ON_REPLICA(MemoryUse.PEER_READS, Priority.LOW),
        ON_LEADER(MemoryUse.PEER_READS, Priority.NORMAL);

        private final MemoryUse use;
        private final Priority priority;

        Stage(MemoryUse use, Priority priority) {
            this.use = use;
            this.priority = priority;
        }
    }

    private final ReplicaSet.NodeServices node;
    private final List<PartitionReplica> replicas;

    ReadMemory(ReplicaSet.NodeServices node, List<PartitionReplica> replicas) {
        this.node = node;
        this.replicas = replicas;
    }

    /**
     * A large read waits for its memory.
     *
     * @param copies how often the read holds the value
     * @param then receives null if the node is overloaded
     */
    void acquire(
            Stage stage, int partition, Key key, int copies, long deadlineNanos, Consumer<@Nullable MemoryLease> then) {
        PartitionReplica replica = replicas.get(partition);
        RecordMeta meta = replica.stateMachine().visibleMeta(key);
        long bytes = OVERHEAD_BYTES + (meta == null ? 0 : copies * meta.valueBytes());
        MemoryAccount account = node.memory().account(stage.use);
        if (bytes <= Priority.SMALL_BYTES) {
            MemoryLease lease = account.newLease();
            then.accept(lease.tryAdd(bytes) ? lease : null);
        } else {
            long waitNanos = MemoryQueue.waitNanos(deadlineNanos - node.clock().nanos());
            account.queue()
                    .acquire(bytes, stage.priority, waitNanos, replica.repair().loop(), then);
        }
    }
}
