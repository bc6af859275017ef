package io.kvcluster.node.replica;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.version.Actor;
import java.util.function.Consumer;

/**
 * Initializes, resets and drops one partition's replica. The store persists the markers, and no data is dropped before
 * the replica is durably marked suspect. Confined to the partition's loop.
 */
final class ReplicaLifecycle {
    private final int partition;
    private final RecordStore store;
    private final Loop loop;
    private final PartitionTree tree;
    private final CorruptKeys corrupt;
    private final Actor actor;
    private final KeyChanges changes;
    private int resets;
    private boolean emptying;
    private boolean emptied;

    /** @param actor this store's actor */
    ReplicaLifecycle(ReplicaStorage copy, Actor actor, KeyChanges changes) {
        this.partition = copy.partition();
        this.store = copy.store();
        this.loop = copy.loop();
        this.tree = copy.tree();
        this.corrupt = copy.corrupt();
        this.actor = actor;
        this.changes = changes;
    }

    /** The data generation, which changes after a restart and whenever records are lost or dropped. */
    long generation() {
        return (long) actor.incarnation() << Integer.SIZE | resets;
    }

    /** Starts a new data generation, which invalidates the promises of repair sessions in progress. */
    void nextGeneration() {
        resets++;
    }

    /** Whether the replica was emptied since startup and is not fully restored yet. */
    boolean isEmptied() {
        return emptied;
    }

    void clearSuspicion(Runnable durable) {
        store.clearSuspect(partition, loop, () -> {
            emptied = false;
            durable.run();
        });
    }

    /** Marks the partition suspect, then drops all of its records. Returns false if that is already in progress. */
    boolean empty(Runnable done) {
        if (emptying) {
            return false;
        }
        emptying = true;
        store.markSuspect(partition, loop, () -> {
            nextGeneration();
            emptied = true;
            changes.clearFailedWrites();
            store.dropPartition(partition, _ -> {
                tree.reset();
                emptying = false;
                done.run();
            });
        });
        return true;
    }

    /**
     * Prepares to receive the partition in a move. Marks it suspect, drops its records, and records the move's epoch,
     * each durably before the next. No record is accepted until the last step.
     *
     * @param done receives false if the call must be retried
     */
    void beginCopy(long move, Consumer<Boolean> done) {
        store.markSuspect(
                partition,
                loop,
                () -> drop(dropped -> {
                    if (dropped) {
                        emptied = true;
                        store.beginCopy(partition, move, loop, () -> done.accept(true));
                    } else {
                        done.accept(false);
                    }
                }));
    }

    /**
     * Drops the records of a partition that this store has left.
     *
     * @param done as in {@link #beginCopy}
     */
    void dropAfterLeaving(Consumer<Boolean> done) {
        drop(dropped -> {
            if (dropped && store.isSuspect(partition)) {
                clearSuspicion(() -> done.accept(true));
            } else {
                done.accept(dropped);
            }
        });
    }

    private void drop(Consumer<Boolean> done) {
        nextGeneration();
        corrupt.clear();
        changes.clearFailedWrites();
        store.dropPartition(partition, result -> {
            tree.reset();
            done.accept(result instanceof RecordStore.AppendResult.Durable);
        });
    }
}
