package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.KeyLister.Query;
import io.kvcluster.node.command.KeyLister.Result;
import io.kvcluster.node.command.KeyLister.Source;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.ListedKeys;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Consumer;

/** Serves listings of this node's replica of one partition. Runs on the partition's loop. */
final class PartitionListing {
    private final ReplicaSet.NodeServices node;
    private final Coordination.Setup setup;
    private final ListingBarrier barrier;

    PartitionListing(ReplicaSet.NodeServices node, Coordination.Setup setup, ListingBarrier barrier) {
        this.node = node;
        this.setup = setup;
        this.barrier = barrier;
    }

    void list(Query request, Ring ring, Consumer<Result> done) {
        int partition = request.partition();
        PartitionReplica replica = setup.replicas().get(partition);
        Refusal refusal = replica.repair().checkEpoch(ring.epoch());
        if (refusal == Refusal.CANNOT_SAY && request.storedRecords()) {
            // The store joins the partition and has not started to copy it. Any records here are left over from an
            // earlier membership.
            Source source = new Source(node.storeId(), ring.changedEpoch(partition), false, true);
            done.accept(new Result.Page(List.of(), List.of(), true, ring.epoch(), source));
        } else if (refusal != null) {
            done.accept(refused(refusal, partition));
        } else if (request.storedRecords()) {
            // A page ends after the value that fills it.
            node.memory()
                    .account(MemoryUse.LISTINGS)
                    .queue()
                    .acquire(
                            Limits.KEYS_PER_PAGE_BYTES + Limits.VALUE_BYTES,
                            Priority.LOW,
                            MemoryQueue.waitNanos(Long.MAX_VALUE),
                            replica.repair().loop(),
                            lease -> {
                                if (lease == null) {
                                    done.accept(new Result.Refused(node.outOfMemory()));
                                } else {
                                    scanStored(
                                            request,
                                            ring,
                                            replica,
                                            result -> lease.closeFor(() -> done.accept(result)));
                                }
                            });
        } else {
            barrier.await(partition, includes -> done.accept(keys(request, ring, replica, includes)));
        }
    }

    private void scanStored(Query request, Ring ring, PartitionReplica replica, Consumer<Result> done) {
        Consumer<Refusal> failed = why -> done.accept(refused(why, request.partition()));
        Refusal refusal = replica.repair().checkEpoch(ring.epoch());
        if (refusal == null) {
            new StoredRecordScan(node, setup.policies().get(), replica, request, ring, done, failed).start();
        } else {
            failed.accept(refusal);
        }
    }

    private Result keys(Query request, Ring ring, PartitionReplica replica, ListingBarrier.Includes includes) {
        int partition = request.partition();
        if (includes == ListingBarrier.Includes.UNKNOWN) {
            return refused(
                    Reason.CANNOT_SAY,
                    true,
                    "node " + node.name() + " has not applied the Raft log of partition " + partition
                            + ", so its listing could omit acknowledged keys; the Raft group may have no leader");
        }
        Source source = new Source(
                node.storeId(), ring.changedEpoch(partition), includes == ListingBarrier.Includes.ALL_COMMITTED, false);
        return switch (replica.keys(request.after(), request.limit(), ring.epoch())) {
            case ListedKeys.Page page -> new Result.Page(page.keys(), List.of(), page.last(), ring.epoch(), source);
            case ListedKeys.Refused refused -> refused(refused.why(), partition);
        };
    }

    private Result refused(Refusal why, int partition) {
        return switch (why) {
            case NOT_A_REPLICA ->
                refused(
                        Reason.NOT_A_REPLICA,
                        false,
                        "node " + node.name() + " is not a replica of partition " + partition
                                + "; GET /ring lists the replicas");
            case WRONG_EPOCH -> refused(Reason.WRONG_EPOCH, true, "the ring changed during the request");
            default ->
                refused(
                        Reason.CANNOT_SAY,
                        true,
                        "node " + node.name() + " cannot list partition " + partition
                                + " now: its replica is overloaded, or is being repaired or reindexed");
        };
    }

    private static Result refused(Reason reason, boolean retryable, String message) {
        return new Result.Refused(new Outcome.NotApplied(reason, retryable, message));
    }
}
