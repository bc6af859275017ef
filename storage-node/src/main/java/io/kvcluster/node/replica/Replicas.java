package io.kvcluster.node.replica;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.HlcClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Creates a store's replicas: one per partition, with one HLC per loop. */
public final class Replicas {
    /**
     * What they share.
     *
     * @param actor names this store's stamps
     * @param findings what the store tells of its copies
     * @param gate judges under which ring they act
     * @param clocks a new clock for each call, started above all that the store ever gave
     * @param time of the whole node
     * @param suffix of each stamp
     * @param showsDurableOnly a question that meets a version on its way to the disk waits for it
     * @param ownership whether a rule is kept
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
            ReplicaEvents events,
            boolean showsDurableOnly,
            Predicate<OwnershipRule> ownership) {}

    private Replicas() {}

    /** Returns the replicas by partition. Partition p belongs to loop p mod the number of loops. */
    public static List<PartitionReplica> of(int partitions, List<Loop> loops, Shared shared) {
        List<TimestampSource> stamps = new ArrayList<>();
        for (Loop loop : loops) {
            stamps.add(new ReservedTimestamps(
                    shared.clocks().get(), shared.actor(), shared.store(), loop, shared.time(), shared.suffix()));
        }
        List<LargeReads> largeReads = loops.stream().map(_ -> new LargeReads()).toList();
        List<PartitionReplica> replicas = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            int loop = p % loops.size();
            TimestampSource ofLoop = stamps.get(loop);
            replicas.add(new PartitionReplica(
                    shared.findings().storageOf(p, shared.store(), loops.get(loop), shared.events()),
                    shared.actor(),
                    shared.gate(),
                    new MergeRules(shared.policies(), ofLoop, shared.events()),
                    ofLoop,
                    shared.events(),
                    largeReads.get(loop),
                    shared.showsDurableOnly(),
                    shared.ownership()));
        }
        return List.copyOf(replicas);
    }
}
