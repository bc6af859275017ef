package io.kvcluster.node.repair;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.Scrub;
import io.kvcluster.node.storage.index.Row;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs the partitions of one loop: reads their records from disk in rate-limited slices, and marks corrupt records
 * for restoration. After a partition's index has been verified against the disk, its Merkle tree is rebuilt and
 * sessions with all other replicas become due. Runs on one loop.
 */
final class Scrubbing {
    private static final int SLICE_KEYS = 256;
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RepairSetup setup;
    private final RepairEvents events;
    private final Loop loop;
    private final ByteBudget budget;
    /** The queued partitions and the current one, unless cancelled. */
    private final Set<PartitionRepair> wanted = new HashSet<>();

    private final ArrayDeque<PartitionRepair> waiting = new ArrayDeque<>();
    private @Nullable PartitionRepair current;
    private Optional<Key> after = Optional.empty();
    private ScrubReport report = ScrubReport.NONE;
    private boolean stopped;

    Scrubbing(RepairSetup setup, RepairEvents events, Loop loop) {
        this.setup = setup;
        this.events = events;
        this.loop = loop;
        this.budget = new ByteBudget(
                setup.config().scrubBytesPerSecond(), setup.node().clock().nanos());
    }

    /** Queues a partition, unless it is already queued or being scrubbed. */
    void add(PartitionRepair partition) {
        if (!wanted.add(partition)) {
            return;
        }
        waiting.add(partition);
        if (current == null && waiting.size() == 1) {
            report = new ScrubReport(0, 0, 0, 0, 0, setup.node().clock().wallMillis(), 0);
            loop.post(this::next);
        }
    }

    /**
     * Cancels the scrub. Corrupt records found so far stay marked. No session is scheduled for unfinished partitions.
     */
    void cancel() {
        wanted.clear();
        waiting.clear();
    }

    void stop() {
        stopped = true;
    }

    /** Returns true if the partition is queued or being scrubbed. */
    boolean isScrubbing(PartitionRepair partition) {
        return wanted.contains(partition);
    }

    ScrubReport report() {
        return report.withLeft(waiting.size() + (current == null ? 0 : 1));
    }

    private void next() {
        current = waiting.poll();
        after = Optional.empty();
        if (current == null) {
            report = report.ended(setup.node().clock().wallMillis());
        } else {
            slice(current);
        }
    }

    private void slice(PartitionRepair partition) {
        if (stopped) {
            return;
        }
        if (!partition.held() || !wanted.contains(partition)) {
            wanted.remove(partition);
            next();
            return;
        }
        long wait = budget.waitNanos(setup.node().clock().nanos());
        if (!partition.side().corrupt().hasRoomFor(SLICE_KEYS)) {
            // Wait for space: each corrupt key must be tracked until its record is restored.
            wait = Math.max(wait, AGAIN_NANOS);
        }
        if (wait > 0) {
            loop.after(wait, () -> slice(partition));
            return;
        }
        setup.scrub().scrub(partition.partition(), after, SLICE_KEYS, result -> {
            switch (result) {
                case Scrub.Result.CannotSay _ -> loop.after(AGAIN_NANOS, () -> slice(partition));
                case Scrub.Slice slice -> scrubbed(partition, slice);
            }
        });
    }

    /**
     * Accounts for a finished slice. The store has already reported its corrupt records to the store listener, as for
     * any read.
     */
    private void scrubbed(PartitionRepair partition, Scrub.Slice slice) {
        long bytes = 0;
        for (Row row : slice.whole()) {
            bytes += row.at().length();
        }
        budget.moved(Math.toIntExact(bytes), setup.node().clock().nanos());
        int records = slice.whole().size() + slice.corrupt().size();
        report = report.read(records, bytes, slice.corrupt().size());
        events.scrubbed(records, bytes, slice.corrupt().size());
        after = slice.next();
        if (after.isPresent()) {
            loop.post(() -> slice(partition));
            return;
        }
        if (wanted.remove(partition)) {
            partition.side().resetTree();
            partition.calendar().markAllDueNow();
            report = report.through();
        }
        next();
    }
}
