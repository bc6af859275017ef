package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.DiskFullException;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Preallocates the next segment (all zeros, synced, under a temporary name) and monitors free space. Owned by the log
 * loop; a worker creates the files.
 *
 * <p>The disk counts as full when free space is below the reserve. A segment is allocated only if the reserve stays
 * free, except for deletes and compaction, which free more space than they use.
 */
final class SegmentAllocator {
    /** From this mean size of a synced batch, zero-filling costs more than the metadata commits that it saves (ADR 42). */
    private static final int LARGE_BATCH_BYTES = 128 << 10;

    private final LogConfig config;
    private final Disk disk;
    private final Worker worker;
    private final Loop loop;
    private final Consumer<IOException> onError;
    private final Runnable onChange;
    private final AtomicLong indexReserveBytes = new AtomicLong();

    private @Nullable DiskFile ready;
    private boolean busy;
    private boolean recheck;
    private Purpose purpose = Purpose.WRITES;
    private Purpose lastCheckedPurpose = Purpose.WRITES;
    private boolean refusedByDisk;
    private int requestedNumber;
    private volatile boolean allocationFailed;
    private volatile boolean full;
    private volatile boolean urgent = true;
    private volatile boolean unwritten;
    private volatile long freeBytes;
    private volatile long totalBytes;

    /** @param onChange runs on the log loop after each space check, which may have allocated a segment */
    SegmentAllocator(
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
    enum Purpose {
        /** The entire reserve must stay free. */
        WRITES,
        /** One segment and the space for merging the indexes must stay free, for the compaction that follows the deletes. */
        DELETES,
        RELOCATION;

        Purpose max(Purpose other) {
            return compareTo(other) >= 0 ? this : other;
        }

        private long requiredFreeBytes(LogConfig config, long indexReserveBytes) {
            return switch (this) {
                case WRITES -> config.reserveBytes() + indexReserveBytes;
                case DELETES -> config.segmentBytes() + indexReserveBytes;
                case RELOCATION -> 0;
            };
        }
    }

    /** The result of a space check on the worker. */
    private record SpaceCheck(
            Purpose purpose,
            long free,
            long total,
            boolean allocationFailed,
            @Nullable DiskFile allocated) {}

    static String temporary(int number) {
        return SegmentFile.path(number, SegmentFile.TEMPORARY);
    }

    /** Requests the allocation of the segment with this number. */
    void request(int number) {
        requestedNumber = number;
        checkSpace();
    }

    /**
     * Sets whether the requested segment is needed soon. Otherwise it is zero-filled slowly, because a burst of writes delays
     * the log's fsyncs, and all replicas fill their segments at the same time. Thread-safe.
     */
    void setUrgent(boolean now) {
        urgent = now;
    }

    /**
     * Decides whether the next segment is zero-filled.
     *
     * @param bytesPerSync the mean of the last segment, which predicts that of the next ones
     * @param neededAtOnce whether the next segment may be needed before it could be filled
     */
    void predict(int bytesPerSync, boolean neededAtOnce) {
        unwritten = neededAtOnce || bytesPerSync >= LARGE_BATCH_BYTES;
    }

    /** Removes and returns the preallocated segment, or null if it is not ready. */
    @Nullable DiskFile take() {
        DiskFile taken = ready;
        ready = null;
        return taken;
    }

    boolean hasSegment() {
        return ready != null;
    }

    /** Sets the purpose to that of the most urgent entry that waits for the segment. */
    void setPurpose(Purpose newPurpose) {
        boolean moreUrgent = newPurpose.compareTo(purpose) > 0;
        purpose = newPurpose;
        if (moreUrgent) {
            checkSpace();
        }
    }

    /** Returns true if deletes may keep waiting, because no allocation on their behalf has failed yet. */
    boolean canDeletesWait() {
        return !(allocationFailed && lastCheckedPurpose != Purpose.WRITES);
    }

    /** Records that the preallocated segment was unusable for lack of space. The next check allocates another. */
    void markAllocationFailed() {
        allocationFailed = true;
    }

    /** Sets whether the disk rejects writes, in which case it counts as full regardless of its reported free space. */
    void setRefusedByDisk(boolean now) {
        refusedByDisk = now;
        full = now || freeBytes < reserveBytes();
    }

    /** Returns true if the requested segment could not be allocated. Thread-safe. */
    boolean allocationFailed() {
        return allocationFailed;
    }

    /** Thread-safe. */
    boolean isFull() {
        return full;
    }

    /** Thread-safe. */
    void adjustReserve(long bytes) {
        indexReserveBytes.addAndGet(bytes);
    }

    /** Thread-safe. */
    long reserveBytes() {
        return Purpose.WRITES.requiredFreeBytes(config, indexReserveBytes.get());
    }

    long freeBytes() {
        return freeBytes;
    }

    long totalBytes() {
        return totalBytes;
    }

    /** Checks the free space asynchronously and allocates the requested segment if it fits. */
    void checkSpace() {
        recheck = busy;
        if (busy) {
            return;
        }
        int segmentNumber = ready == null ? requestedNumber : 0;
        Purpose now = purpose;
        busy = worker.offer(() -> checkAndAllocate(segmentNumber, now));
    }

    /** Checks the free space synchronously, before the log loop starts. */
    void checkSpaceAtStart() throws IOException {
        apply(new SpaceCheck(purpose, disk.freeBytes(), disk.totalBytes(), false, null));
    }

    private void checkAndAllocate(int segmentNumber, Purpose now) {
        try {
            long free = disk.freeBytes();
            DiskFile made = segmentNumber > 0
                            && free >= now.requiredFreeBytes(config, indexReserveBytes.get()) + config.segmentBytes()
                    ? allocate(segmentNumber)
                    : null;
            boolean missed = segmentNumber > 0 && made == null;
            SpaceCheck report =
                    new SpaceCheck(now, made == null ? free : disk.freeBytes(), disk.totalBytes(), missed, made);
            loop.post(() -> onChecked(report, null));
        } catch (IOException failed) {
            loop.post(() -> onChecked(null, failed));
        }
    }

    private @Nullable DiskFile allocate(int number) throws IOException {
        disk.delete(temporary(number));
        try {
            BooleanSupplier needed = () -> urgent || full;
            DiskFile file = unwritten
                    ? disk.createUnwritten(temporary(number), config.segmentBytes(), needed)
                    : disk.createSlowly(temporary(number), config.segmentBytes(), needed);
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

    private void onChecked(@Nullable SpaceCheck report, @Nullable IOException failed) {
        busy = false;
        if (failed != null) {
            onError.accept(failed);
        } else if (report != null) {
            apply(report);
            onChange.run();
            if (recheck) {
                checkSpace();
            }
        }
    }

    private void apply(SpaceCheck report) {
        if (report.allocated != null) {
            ready = report.allocated;
            purpose = Purpose.WRITES;
        }
        allocationFailed = report.allocationFailed;
        lastCheckedPurpose = report.purpose;
        freeBytes = report.free;
        totalBytes = report.total;
        full = refusedByDisk || report.free < reserveBytes();
    }
}
