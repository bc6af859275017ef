package io.kvcluster.ring;

import io.kvcluster.proto.ring.Partition;
import java.util.Set;

/**
 * What the partitions of a shared Raft log have in common.
 *
 * @param replicas member indexes
 */
record ReplicaSetting(Set<Integer> replicas, int read, int write, boolean singleLeader) {
    static ReplicaSetting of(Partition partition) {
        return new ReplicaSetting(
                Set.copyOf(partition.getReplicasList()),
                partition.getRead(),
                partition.getWrite(),
                partition.getSingleLeader());
    }
}
