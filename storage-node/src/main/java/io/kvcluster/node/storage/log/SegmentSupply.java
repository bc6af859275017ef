package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.DiskFullException;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Preallocates the next segment (zero-filled, synced, under a temporary name) and monitors free space. Owned by the log
 * loop; a worker creates the files.
 *
 * <p>The disk counts as full when free space is below the reserve. A segment is allocated only if the reserve stays
 * free, except for deletes and compaction, which free more space than they use.
 */
final class SegmentSupply {
    private final LogConfig config;
    private final Disk disk;
    private final Worker worker;
    private final Loop loop;
    private final Consumer<IOException> onError;
    private final Runnable onChange;

    private @Nullable DiskFile ready;
    private boolean busy;
    private boolean lookAgain;
    private Claim claim = Claim.WRITES;
    private Claim lookedFor = Claim.WRITES;
    private boolean refusedByDisk;
    private int wanted;
    private volatile boolean starved;
    private volatile boolean full;
    private volatile long freeBytes;
    private volatile long totalBytes;

    /** @param onChange runs on the log loop after each space check, which may have allocated a segment */
    SegmentSupply(
            LogConfig config, Disk disk, Worker worker, Loop loop, Consumer<IOException> onError, Runnable onChange) {
        this.config = config;
        this.disk = disk;
        this.worker = worker;
        this.loop = loop;
        this.onError = onError;
        this.onChange = onChange;
    }

    /**
     * The purpose of the next segment, in ascending urgency. Determines the space that must stay free after allocation.
     */
    enum Claim {
        /** The entire reserve must stay free. */
        WRITES,
        /** One segment must stay free, for the compaction that follows the deletes. */
        DELETES,
        COPIES;

        Claim or(Claim other) {
            return compareTo(other) >= 0 ? this : other;
        }

        private long left(LogConfig config) {
            return switch (this) {
                case WRITES -> config.reserveBytes();
                case DELETES -> config.segmentBytes();
                case COPIES -> 0;
            };
        }
    }

    /** The result of a space check on the worker. */
    private record SupplyReport(
            Claim claim,
            long free,
            long total,
            boolean missed,
            @Nullable DiskFile made) {}

    static String temporary(int number) {
        return SegmentFile.path(number, SegmentFile.TEMPORARY);
    }

    /** Requests the allocation of the segment with this number. */
    void want(int number) {
        wanted = number;
        look();
    }

    /** Removes and returns the preallocated segment, or null if it is not ready. */
    @Nullable
    DiskFile take() {
        DiskFile taken = ready;
        ready = null;
        return taken;
    }

    boolean hasSegment() {
        return ready != null;
    }

    /** Sets the purpose to that of the most urgent entry that waits for the segment. */
    void claim(Claim now) {
        boolean news = now.compareTo(claim) > 0;
        claim = now;
        if (news) {
            look();
        }
    }

    /** Returns true if deletes may keep waiting, because no allocation on their behalf has failed yet. */
    boolean servesDeletes() {
        return !(starved && lookedFor != Claim.WRITES);
    }

    /** Records that the preallocated segment was unusable for lack of space. The next check allocates another. */
    void missed() {
        starved = true;
    }

    /** Sets whether the disk rejects writes, in which case it counts as full regardless of its reported free space. */
    void refusedByDisk(boolean now) {
        refusedByDisk = now;
        full = now || freeBytes < config.reserveBytes();
    }

    /** Returns true if the requested segment could not be allocated. Thread-safe. */
    boolean starved() {
        return starved;
    }

    /** Thread-safe. */
    boolean full() {
        return full;
    }

    long freeBytes() {
        return freeBytes;
    }

    long totalBytes() {
        return totalBytes;
    }

    /** Checks the free space asynchronously and allocates the requested segment if it fits. */
    void look() {
        lookAgain = busy;
        if (busy) {
            return;
        }
        int make = ready == null ? wanted : 0;
        Claim now = claim;
        busy = worker.offer(() -> lookNow(make, now));
    }

    /** Checks the free space synchronously, before the log loop starts. */
    void lookFirst() throws IOException {
        apply(new SupplyReport(claim, disk.freeBytes(), disk.totalBytes(), false, null));
    }

    private void lookNow(int make, Claim now) {
        try {
            long free = disk.freeBytes();
            DiskFile made = make > 0 && free >= now.left(config) + config.segmentBytes() ? make(make) : null;
            boolean missed = make > 0 && made == null;
            SupplyReport report =
                    new SupplyReport(now, made == null ? free : disk.freeBytes(), disk.totalBytes(), missed, made);
            loop.post(() -> finished(report, null));
        } catch (IOException failed) {
            loop.post(() -> finished(null, failed));
        }
    }

    private @Nullable DiskFile make(int number) throws IOException {
        disk.delete(temporary(number));
        try {
            DiskFile file = disk.create(temporary(number), config.segmentBytes());
            try {
                file.force();
                return file;
            } catch (DiskFullException late) {
                file.close();
                disk.delete(temporary(number));
                return null;
            }
        } catch (DiskFullException raced) {
            return null;
        }
    }

    private void finished(@Nullable SupplyReport report, @Nullable IOException failed) {
        busy = false;
        if (failed != null) {
            onError.accept(failed);
        } else if (report != null) {
            apply(report);
            onChange.run();
            if (lookAgain) {
                look();
            }
        }
    }

    private void apply(SupplyReport report) {
        if (report.made != null) {
            ready = report.made;
            claim = Claim.WRITES;
        }
        starved = report.missed;
        lookedFor = report.claim;
        freeBytes = report.free;
        totalBytes = report.total;
        full = refusedByDisk || report.free < config.reserveBytes();
    }
}
