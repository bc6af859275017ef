package io.kvcluster.node.repair;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.repair.RepairEvents.ExchangeEnd;
import io.kvcluster.node.repair.RepairReport.Running;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the repair work of one core loop: building Merkle trees, repair sessions, drains, tombstone collection,
 * restoring corrupt records and hint replay. It initiates at most one session and one collection at a time. Checks for
 * due work every {@link RepairConfig#tick}. Long tasks yield the loop after each slice.
 */
final class LoopRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LoopRepair.class);

    private final RepairSetup setup;
    private final RepairEvents events;
    private final Loop loop;
    private final List<PartitionRepair> partitions;
    private final RepairQueries queries;
    private final Scrubbing scrubbing;
    private final HintReplays hints;
    private final Runnable gaveUp;
    /** Partitions that are draining, or waiting to retry a failed drain. */
    private final Set<PartitionRepair> handingOver = new HashSet<>();

    private int nextPartition;
    private int nextToGive;
    private boolean growing;
    private @Nullable Exchange exchange;
    private Running running = Running.NOTHING;
    private boolean collecting;
    private boolean restoring;
    private boolean giving;
    private boolean stopped;
    private volatile RepairReport report = RepairReport.EMPTY;
    private volatile long gaveUpTo;

    /**
     * @param partitions the partitions of this loop
     * @param dirty called with each partition that needs a repair session with a store; the partition may belong to any
     *     loop
     * @param gaveUp runs whenever {@link #gaveUpTo()} has been recomputed
     */
    LoopRepair(
            int number,
            RepairSetup setup,
            RepairEvents events,
            List<PartitionRepair> partitions,
            BiConsumer<Integer, String> dirty,
            Runnable gaveUp) {
        this.setup = setup;
        this.events = events;
        this.loop = setup.node().loops().get(number);
        this.partitions = List.copyOf(partitions);
        this.queries = new RepairQueries(setup, events, loop);
        this.scrubbing = new Scrubbing(setup, events, loop);
        this.hints = new HintReplays(number, setup, events, queries, dirty);
        this.gaveUp = gaveUp;
    }

    void start() {
        tick();
    }

    void stop() {
        stopped = true;
        scrubbing.stop();
        Exchange now = exchange;
        if (now != null) {
            now.cancel();
        }
    }

    /** Thread-safe. */
    RepairReport report() {
        return report;
    }

    /** Returns the value described in {@link RepairSetup#gaveUpTo} for this loop's partitions. Thread-safe. */
    long gaveUpTo() {
        return gaveUpTo;
    }

    /** Cancels the scrub and the running session. The session is retried later. */
    void cancel() {
        scrubbing.cancel();
        Exchange now = exchange;
        if (now != null) {
            now.cancel();
        }
    }

    /**
     * Makes sessions with all other replicas due immediately for the selected partitions.
     *
     * @param full whether to scrub each partition first
     */
    void repairNow(IntPredicate chosen, boolean full) {
        for (PartitionRepair partition : partitions) {
            if (partition.held() && chosen.test(partition.partition())) {
                if (full) {
                    scrubbing.add(partition);
                } else {
                    partition.calendar().markAllDueNow();
                }
            }
        }
    }

    /** Returns a report for each partition assigned to this store. */
    List<PartitionReport> describe() {
        return partitions.stream()
                .filter(PartitionRepair::held)
                .map(partition -> partition.report(scrubbing.isScrubbing(partition)))
                .toList();
    }

    private void tick() {
        if (stopped) {
            return;
        }
        loop.after(setup.config().tick().toNanos(), this::tick);
        Ring ring = setup.node().rings().get();
        if (ring == null) {
            return;
        }
        for (PartitionRepair partition : partitions) {
            if (partition.follow(ring)) {
                partition.considerAlone();
                partition.heal();
            }
        }
        handOver();
        grow();
        exchange();
        collect();
        restore();
        hints.next(ring);
        publish(ring);
    }

    // --- trees

    private void grow() {
        if (!growing) {
            growSlice();
        }
    }

    private void growSlice() {
        growing = false;
        for (PartitionRepair partition : partitions) {
            if (partition.held() && !partition.side().treeReady() && !stopped) {
                boolean moved = partition.side().growTree(setup.config().sliceRows())
                        || partition.side().treeGrowing();
                if (moved) {
                    growing = true;
                    loop.post(this::growSlice);
                    return;
                }
            }
        }
    }

    // --- repair sessions

    private void exchange() {
        if (exchange != null || partitions.isEmpty()) {
            return;
        }
        PartitionRepair next = null;
        Pair with = null;
        for (int i = 0; i < partitions.size() && (with == null || !with.first); i++) {
            PartitionRepair partition = partitions.get((nextPartition + i) % partitions.size());
            ExchangeCalendar calendar = partition.calendar();
            boolean can = partition.held() && partition.side().treeReady() && !calendar.lent();
            Pair pair = can ? calendar.due(queries::reachable) : null;
            if (pair != null && (with == null || pair.first)) {
                next = partition;
                with = pair;
            }
        }
        if (next != null && with != null) {
            nextPartition = (partitions.indexOf(next) + 1) % partitions.size();
            begin(next, with);
        }
    }

    private void begin(PartitionRepair partition, Pair pair) {
        pair.dirty = false;
        running = new Running(
                partition.partition(), pair.storeId, setup.node().clock().wallMillis());
        Exchange begun =
                new Exchange(partition, pair, queries, setup.config(), events, end -> ended(partition, pair, end));
        exchange = begun;
        partition.calendar().drives(begun);
        begun.start();
    }

    private void ended(PartitionRepair partition, Pair pair, Exchange.End end) {
        exchange = null;
        partition.calendar().drives(null);
        running = Running.NOTHING;
        switch (end) {
            case Exchange.End.Complete complete -> {
                events.exchangeEnded(complete.keys() == 0 ? ExchangeEnd.EQUAL : ExchangeEnd.REPAIRED);
                if (complete.keys() > 0) {
                    LOG.info(
                            "event=exchanged partition={} store={} keys={}",
                            partition.partition(),
                            pair.storeId,
                            complete.keys());
                }
                partition.exchanged(pair, complete);
            }
            case Exchange.End.Busy _ -> partition.calendar().busy(pair);
            case Exchange.End.Failed(String why) -> {
                events.exchangeEnded(ExchangeEnd.FAILED);
                LOG.debug(
                        "event=exchange-failed partition={} store={} why=\"{}\"",
                        partition.partition(),
                        pair.storeId,
                        why);
                partition.calendar().failed(pair);
            }
        }
        if (!stopped) {
            loop.post(this::exchange);
        }
    }

    // --- draining

    /**
     * Applies a new ring without waiting for the next tick, because writes wait for joining replicas to start copying.
     */
    void followRing() {
        followRing(partitions);
    }

    private void followRing(List<PartitionRepair> changed) {
        Ring ring = setup.node().rings().get();
        if (!stopped && ring != null) {
            changed.forEach(partition -> partition.follow(ring));
            handOver();
        }
    }

    /** Starts drains. Empty replicas finish immediately and in parallel; replicas with data drain one at a time. */
    private void handOver() {
        int first = nextToGive;
        for (int i = 0; i < partitions.size(); i++) {
            PartitionRepair partition = partitions.get((first + i) % partitions.size());
            boolean gives = partition.side().keys() > 0;
            // Corrupt records must be restored before the drain.
            boolean can = partition.isOutdated() && partition.side().corrupt().size() == 0 && !(gives && giving);
            if (can && handingOver.add(partition)) {
                if (gives) {
                    giving = true;
                    nextToGive = (first + i + 1) % partitions.size();
                }
                new HandOver(setup, partition.side(), queries, events, done -> handedOver(partition, gives, done))
                        .start();
            }
        }
    }

    private void handedOver(PartitionRepair partition, boolean gave, boolean done) {
        giving &= !gave;
        if (done) {
            handingOver.remove(partition);
            loop.post(() -> followRing(List.of(partition)));
        } else {
            loop.after(setup.config().retryAfter().toNanos(), () -> handingOver.remove(partition));
        }
    }

    // --- tombstone collection and corrupt records

    private void collect() {
        if (collecting) {
            return;
        }
        for (PartitionRepair partition : partitions) {
            if (partition.collectionDue() && allReachable(partition)) {
                collecting = true;
                new TombstoneCollection(
                                partition, queries, setup.config().sliceRows(), events, () -> collecting = false)
                        .start();
                return;
            }
        }
    }

    private boolean allReachable(PartitionRepair partition) {
        return partition.pairs().stream().allMatch(pair -> queries.reachable(pair.storeId));
    }

    private void restore() {
        if (restoring) {
            return;
        }
        for (PartitionRepair partition : partitions) {
            boolean mine = partition.held() || partition.isOutdated();
            Key bad = mine ? partition.side().corrupt().take() : null;
            if (bad != null) {
                restoring = true;
                new CorruptRecords(partition, bad, queries, events, () -> {
                            restoring = false;
                            loop.post(this::restore);
                        })
                        .start();
                return;
            }
        }
    }

    // --- reporting

    private void publish(Ring ring) {
        int held = 0;
        int ready = 0;
        int dirtyPairs = 0;
        int suspects = 0;
        long tombstones = 0;
        int damaged = 0;
        long repairedUpTo = Long.MAX_VALUE;
        long oldestMillis = Long.MAX_VALUE;
        int toGiveUp = 0;
        long upTo = ring.epoch();
        List<RepairReport.Copy> copies = new ArrayList<>();
        for (PartitionRepair partition : partitions) {
            partition.copy(ring).ifPresent(copies::add);
            toGiveUp += partition.isOutdated() ? 1 : 0;
            if (!partition.held()) {
                upTo = partition.gaveUp(ring) ? upTo : Math.min(upTo, ring.changedEpoch(partition.partition()) - 1);
                continue;
            }
            held++;
            ready += partition.side().treeReady() ? 1 : 0;
            suspects += partition.suspect() ? 1 : 0;
            tombstones += partition.side().allTombstones();
            damaged += partition.side().corrupt().size();
            repairedUpTo = Math.min(repairedUpTo, partition.side().repairedUpTo());
            for (Pair pair : partition.pairs()) {
                dirtyPairs += pair.dirty ? 1 : 0;
                oldestMillis = Math.min(oldestMillis, pair.lastEndMillis);
            }
        }
        gaveUpTo = upTo;
        gaveUp.run();
        report = new RepairReport(
                held,
                ready,
                dirtyPairs,
                suspects,
                tombstones,
                damaged,
                repairedUpTo == Long.MAX_VALUE ? 0 : Hlc.millis(repairedUpTo),
                oldestMillis == Long.MAX_VALUE ? 0 : oldestMillis,
                running.equals(Running.NOTHING) ? List.of() : List.of(running),
                scrubbing.report(),
                toGiveUp,
                copies);
    }
}
