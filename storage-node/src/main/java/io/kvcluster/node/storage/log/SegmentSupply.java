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
 * Keeps the next segment ready (zero-filled and forced, still without its name), and watches the free space: below the reserve
 * the disk counts as full, and a new segment is made only when the reserve remains after it, or for deletes and compaction, which give
 * back more than they take. Owned by the log's loop; the files are made by a worker.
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

    /** @param onChange runs on the loop when a segment became ready or the disk full or not */
    SegmentSupply(
            LogConfig config, Disk disk, Worker worker, Loop loop, Consumer<IOException> onError, Runnable onChange) {
        this.config = config;
        this.disk = disk;
        this.worker = worker;
        this.loop = loop;
        this.onError = onError;
        this.onChange = onChange;
    }

    /** For whom the next segment is, and what has to stay free beside it. */
    enum Claim {
        /** All of the reserve. */
        WRITES,
        /** One segment, for what compaction then copies. */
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

    /** What the worker found. */
    private record SupplyReport(
            Claim claim,
            long free,
            long total,
            boolean missed,
            @Nullable DiskFile made) {}

    static String temporary(int number) {
        return SegmentFile.path(number, SegmentFile.TEMPORARY);
    }

    /** Asks for segment {@code number} to be made. */
    void want(int number) {
        wanted = number;
        look();
    }

    /** The segment asked for, once; null while it is not ready. */
    @Nullable DiskFile take() {
        DiskFile taken = ready;
        ready = null;
        return taken;
    }

    boolean hasSegment() {
        return ready != null;
    }

    /** The most urgent entry that waits for the segment is one of these. */
    void claim(Claim now) {
        boolean news = now.compareTo(claim) > 0;
        claim = now;
        if (news) {
            look();
        }
    }

    /** Deletes may wait for the segment: it was not yet looked whether there is room for them. */
    boolean servesDeletes() {
        return !(starved && lookedFor != Claim.WRITES);
    }

    /** The segment that was taken could not be used for lack of space; the next look makes another. */
    void missed() {
        starved = true;
    }

    /** Whatever it says of free space: it did not take what was written. */
    void refusedByDisk(boolean now) {
        refusedByDisk = now;
        full = now || freeBytes < config.reserveBytes();
    }

    /** The segment asked for could not be made. Any thread. */
    boolean starved() {
        return starved;
    }

    /** Any thread. */
    boolean full() {
        return full;
    }

    long freeBytes() {
        return freeBytes;
    }

    long totalBytes() {
        return totalBytes;
    }

    /** Looks at the free space, and makes the segment if one is wanted and fits. */
    void look() {
        lookAgain = busy;
        if (busy) {
            return;
        }
        int make = ready == null ? wanted : 0;
        Claim now = claim;
        busy = worker.offer(() -> lookNow(make, now));
    }

    /** First look, before the loop runs. */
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
