package io.kvcluster.node.replica;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.HlcClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Creates a store's replicas: one per partition, with one HLC per loop. */
public final class Replicas {
    /**
     * The services that all replicas share.
     *
     * @param actor the author of the writes that this store coordinates
     * @param clocks creates a clock that starts above every timestamp that the store has issued
     * @param time the HLC time of the whole node
     * @param suffix this store's timestamp suffix
     */
    public record Shared(
            Actor actor,
            RecordStore store,
            StoreEventRouter findings,
            EpochGate gate,
            Supplier<ConflictPolicy> policies,
            Supplier<HlcClock> clocks,
            NodeTime time,
            TimestampSuffix suffix,
            ReplicaEvents events) {}

    private Replicas() {}

    /** Returns the replicas by partition. Partition p belongs to loop p mod the number of loops. */
    public static List<PartitionReplica> of(int partitions, List<Loop> loops, MemoryBudget memory, Shared shared) {
        List<TimestampSource> timestamps = new ArrayList<>();
        for (Loop loop : loops) {
            timestamps.add(new ReservedTimestamps(
                    shared.clocks().get(), shared.actor(), shared.store(), loop, shared.time(), shared.suffix()));
        }
        List<LargeReads> largeReads = loops.stream().map(_ -> new LargeReads()).toList();
        List<PartitionReplica> replicas = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            int loop = p % loops.size();
            TimestampSource ofLoop = timestamps.get(loop);
            replicas.add(new PartitionReplica(
                    shared.findings().storageOf(p, shared.store(), loops.get(loop), shared.events()),
                    shared.actor(),
                    shared.gate(),
                    new MergeRules(shared.policies(), ofLoop, shared.events()),
                    ofLoop,
                    shared.events(),
                    largeReads.get(loop),
                    memory.account(MemoryUse.FAILED_WRITES)));
        }
        return List.copyOf(replicas);
    }
}
