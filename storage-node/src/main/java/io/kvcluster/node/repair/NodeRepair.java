package io.kvcluster.node.repair;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.node.seams.Loop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Entry point of the repair package. */
public final class NodeRepair {
    private final RepairContext setup;
    private final List<PartitionRepair> partitions = new ArrayList<>();
    private final List<RepairScheduler> schedulers = new ArrayList<>();
    private final HintWriter hints;
    private final RepairRequestHandler requests;

    public NodeRepair(RepairContext setup, RepairEvents events) {
        this.setup = setup;
        long now = setup.node().clock().nanos();
        long spread = setup.config().startSpread().toNanos();
        for (RepairableReplica side : setup.replicas()) {
            long firstDue = now + (spread == 0 ? 0 : setup.random().nextLong(spread));
            partitions.add(new PartitionRepair(setup, events, side, firstDue));
        }
        int count = setup.node().loops().size();
        for (int number = 0; number < count; number++) {
            List<PartitionRepair> ofLoop = new ArrayList<>();
            for (int partition = number; partition < partitions.size(); partition += count) {
                ofLoop.add(partitions.get(partition));
            }
            schedulers.add(
                    new RepairScheduler(number, setup, events, ofLoop, this::markDirty, this::publishDrainedEpoch));
        }
        this.hints = new HintWriter(setup, events);
        this.requests = new RepairRequestHandler(setup, partitions::get);
    }

    /** Call once, from any thread. */
    public void start() {
        onEachLoop(RepairScheduler::start);
    }

    /** Thread-safe. */
    public void stop() {
        onEachLoop(RepairScheduler::stop);
    }

    /** Applies a newly adopted ring. Thread-safe. */
    public void ringAdopted() {
        onEachLoop(RepairScheduler::applyRing);
    }

    private void onEachLoop(Consumer<RepairScheduler> task) {
        for (int i = 0; i < schedulers.size(); i++) {
            RepairScheduler each = schedulers.get(i);
            setup.node().loops().get(i).post(() -> task.accept(each));
        }
    }

    /** Registers the handlers for repair sessions that other replicas initiate. */
    public void registerHandlers(RequestTable table) {
        requests.registerHandlers(table);
    }

    /** Stores a hint for a store that missed a write which reached its quorum. Call on the partition's loop. */
    public void storeHint(int partition, Key key, byte[] record, long hlc, String storeId) {
        hints.storeHint(partitions.get(partition), key, record, hlc, storeId, loopOf(partition));
    }

    /** Schedules a repair session with a store whose replica may differ from the local one. Thread-safe. */
    public void markDirty(int partition, String storeId) {
        loopOf(partition).post(() -> partitions.get(partition).markDirty(storeId));
    }

    /**
     * Schedules a session with the store ahead of all others, as a state transfer. The local Raft replica is blocked
     * until it has that store's data. Thread-safe.
     */
    public void requestStateTransfer(int partition, String storeId) {
        loopOf(partition).post(() -> partitions.get(partition).requestStateTransfer(storeId));
    }

    /**
     * Makes sessions with all other replicas due immediately for the selected partitions. Thread-safe.
     *
     * @param full whether to scrub first: read every record from disk, restore corrupt records and rebuild the Merkle
     *     trees
     */
    public void repairNow(IntPredicate selected, boolean full) {
        onEachLoop(loop -> loop.repairNow(selected, full));
    }

    /**
     * Reports on every partition assigned to this store. The reports reflect all earlier calls. Thread-safe.
     *
     * @param done called on a core loop
     */
    public void describe(Consumer<List<PartitionReport>> done) {
        describe(0, new ArrayList<>(), done);
    }

    private void describe(int number, List<PartitionReport> found, Consumer<List<PartitionReport>> done) {
        if (number == schedulers.size()) {
            found.sort(Comparator.comparingInt(PartitionReport::partition));
            done.accept(found);
            return;
        }
        setup.node().loops().get(number).post(() -> {
            found.addAll(schedulers.get(number).describe());
            describe(number + 1, found, done);
        });
    }

    /** Cancels the scrubs of the selected partitions, and their sessions that this node initiated. The sessions are retried later. Thread-safe. */
    public void cancel(IntPredicate selected) {
        onEachLoop(scheduler -> scheduler.cancel(selected));
    }

    /**
     * The HLC timestamp up to which the local replica holds every write (ADR 17). Call on the partition's loop.
     *
     * <p><b>Must</b>: only a link's own feed disregards the writes of the linked cluster. Other feeds would miss them,
     * and if the link waited for them, each cluster would wait for the other.
     */
    public long coverage(int partition, boolean local) {
        PartitionRepair repair = partitions.get(partition);
        WatermarkProgress progress = repair.watermark();
        return Math.max(
                local ? progress.coveredLocallyWithAll() : progress.coveredWithAll(),
                repair.replica().repairedUpTo());
    }

    /** The local replica may have lost tombstones up to this HLC timestamp to collection. Call on the partition's loop. */
    public long watermark(int partition) {
        return partitions.get(partition).watermark().effectiveWatermark();
    }

    /** The part of {@link #watermark} that is on disk. Thread-safe. */
    public long durableWatermark(int partition) {
        return partitions.get(partition).replica().repairedUpTo();
    }

    /** See {@link RepairContext#drainedEpochListener}. Thread-safe. */
    public long drainedEpoch() {
        return schedulers.stream()
                .mapToLong(RepairScheduler::drainedEpoch)
                .min()
                .orElse(0);
    }

    /**
     * Returns whether this node has received the leaderless writes that it missed before it started: no replica is
     * suspect, and each has completed a session with every other reachable replica, and with at least one. Stays true
     * from then on. Thread-safe.
     */
    public boolean hasCaughtUp() {
        return schedulers.stream().allMatch(RepairScheduler::hasCaughtUp);
    }

    /** Keeps this replica from letting the partition's watermark rise above the HLC timestamp. Thread-safe. */
    public void hold(int partition, long hlc) {
        loopOf(partition).post(() -> partitions.get(partition).watermark().hold(hlc));
    }

    /** Thread-safe. */
    public RepairReport report() {
        RepairReport sum = RepairReport.EMPTY;
        for (RepairScheduler loop : schedulers) {
            sum = sum.plus(loop.report());
        }
        return sum;
    }

    private void publishDrainedEpoch() {
        setup.drainedEpochListener().accept(drainedEpoch());
    }

    private Loop loopOf(int partition) {
        return setup.node().loops().get(partition % setup.node().loops().size());
    }
}
