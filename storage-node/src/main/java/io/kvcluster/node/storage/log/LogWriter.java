package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.DiskFullException;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogEntry.Refusal;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives the log loop. Each iteration writes the queued entries as one commit batch ({@link CommitBatchWriter}), rotates to
 * the next segment if the active one is full, and rejects entries that a full disk cannot accept.
 *
 * <p><b>Must</b>: an I/O error stops the log permanently. After a failed fsync the state on disk is unknown, and a
 * second fsync of the same pages may falsely succeed. A full disk does not count as such an error.
 */
final class LogWriter {
    /** Interval of the timer that writes an idle mark once the log has no more work. */
    private static final long IDLE_MARK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** CPU load is sampled once per this many idle-timer ticks that saw work. */
    private static final int TICKS_PER_CPU_SAMPLE = 4;

    private static final long DISK_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * When no new segment fits, 1/4 of the last one is withheld from new values, because deletes must not depend on a
     * new segment.
     */
    private static final int FULL_SEGMENT_DIVISOR = 4;

    private static final int EXHAUSTED_SEGMENT_DIVISOR = 8;

    /** Once a third of the active segment is used, the next one is allocated at full speed. */
    private static final int URGENT_ALLOCATION_DIVISOR = 3;

    private final LogConfig config;
    private final Loop loop;
    private final Consumer<IOException> onFailure;
    private final Consumer<SealedSegment> onSealed;
    private final AppendQueue queue;
    private final SegmentAllocator allocator;
    private final LogMeter meter;
    private final Environment environment;
    private final int maxPayload;

    // Owned by the log loop.
    private final Segments segments;
    private final CommitBatchWriter batchWriter;
    private final CommitBatchDelay batchDelay = new CommitBatchDelay();
    private boolean delaying;
    private int lastBatchEntries;
    private int busyTicks;
    private boolean busySinceTimer;
    private boolean idleTimerArmed;
    private boolean stopped;
    private boolean relocationsCancelled;
    private boolean blocked;
    private boolean compacting;
    /** Consecutive rollbacks of the current batch. */
    private int rollbacks;

    private boolean backingOff;
    private @Nullable Runnable onClosed;

    private volatile LogSpace space = LogSpace.AVAILABLE;
    private volatile long spareBytes;
    private volatile boolean discardedWrites;
    private volatile boolean closing;
    private volatile LogReport report;

    /**
     * @param owners the callback loops; the last is the log loop
     * @param onSealed called on the log loop for each segment that is sealed
     */
    LogWriter(
            Log.Setup setup, Loop loop, Loop[] owners, Worker files, RecoveredLog log, Consumer<SealedSegment> onSealed)
            throws IOException {
        this.config = setup.config();
        this.environment = setup.environment();
        this.loop = loop;
        this.onFailure = setup.onFailure();
        this.onSealed = onSealed;
        this.queue = new AppendQueue(config.queueEntries(), config.queueBytes());
        this.allocator =
                new SegmentAllocator(config, environment.disk(), files, loop, this::fail, this::onSpaceChanged);
        this.maxPayload = Math.min(
                config.segmentBytes()
                        - SegmentHeader.BYTES
                        - CommitBatchBuffer.HEADER_BYTES
                        - LogFormat.HEADER_BYTES
                        - LogFormat.ALIGN,
                LogFormat.MAX_ENTRY_BYTES - LogFormat.HEADER_BYTES);
        this.meter = new LogMeter(setup.listener(), log.sealed());
        this.segments = new Segments(setup, log, meter);
        this.batchWriter = new CommitBatchWriter(config, segments, meter, owners, log.hlcFloor());
        allocator.checkSpaceAtStart();
        this.report = makeReport();
    }

    /** Starts the timers and the allocation of the next segment. Call on the log loop. */
    void start() {
        allocator.request(segments.activeNumber() + 1);
        armIdleTimer();
        loop.schedule(DISK_CHECK_NANOS, this::diskTimer);
        if (config.durability() instanceof Durability.Periodic(long millis)) {
            loop.schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> periodicTimer(millis));
        }
    }

    // --- thread-safe methods ---

    /** See {@link Log#append}. */
    Optional<Refusal> append(LogEntry entry) {
        Optional<Refusal> refusal = enqueue(entry);
        if (refusal.isEmpty()) {
            wake();
        }
        return refusal;
    }

    /** See {@link Log#enqueue}. */
    Optional<Refusal> enqueue(LogEntry entry) {
        if (closing) {
            return Optional.of(Refusal.FAILED);
        }
        int relocationOverhead = entry.isRelocation() ? 0 : ControlEntryType.RELOCATED_PREFIX_BYTES;
        if (entry.payloadBytes() + relocationOverhead > maxPayload) {
            return Optional.of(Refusal.TOO_LARGE);
        }
        boolean refusable = entry.type().isRejectable();
        if (refusable && !hasSpaceFor(entry)) {
            return Optional.of(Refusal.DISK_FULL);
        }
        if (!queue.offer(entry, !refusable)) {
            return Optional.of(Refusal.OVERLOADED);
        }
        return Optional.empty();
    }

    private boolean hasSpaceFor(LogEntry entry) {
        return switch (space) {
            case AVAILABLE -> true;
            case FULL -> entry.priority() != SpacePriority.NORMAL;
            case EXHAUSTED -> mayUseReserve(entry);
        };
    }

    /** <b>Must</b>: large values leave the last segment to compaction, which could otherwise never free space again. */
    private boolean mayUseReserve(LogEntry entry) {
        return switch (entry.priority()) {
            case NORMAL, READ_REPAIR -> false;
            case REPLACEMENT -> hasFreeSegment();
            case DELETE -> true;
        };
    }

    private boolean hasFreeSegment() {
        return allocator.freeBytes() >= config.segmentBytes();
    }

    LogSpace space() {
        return space;
    }

    /** See {@link Log#headroomBytes}. */
    long headroomBytes() {
        return Math.max(config.segmentBytes(), allocator.freeBytes() - allocator.reserveBytes()) / FULL_SEGMENT_DIVISOR;
    }

    /** See {@link Log#spareBytes}. */
    long spareBytes() {
        return spareBytes;
    }

    /** Schedules a write on the log loop, unless one is already pending. */
    void wake() {
        if (queue.tryClaimWakeup()) {
            loop.post(this::writeOrDelay);
        }
    }

    Segments segments() {
        return segments;
    }

    LogReport report() {
        return report;
    }

    int queueDepth() {
        return queue.depth();
    }

    /** Returns true if free space is too low to allocate segments for normal writes. */
    boolean isLowOnSpace() {
        return allocator.isFull() || allocator.allocationFailed();
    }

    long diskBytes() {
        return allocator.totalBytes();
    }

    /** Returns true if an entry was rejected after it had been queued, or if {@link #markWritesDiscarded} was called. */
    boolean discardedWrites() {
        return discardedWrites;
    }

    void markWritesDiscarded() {
        discardedWrites = true;
    }

    /** Rejects new entries, writes and syncs the queued ones, then runs {@code done} on the log loop. */
    void close(Runnable done) {
        closing = true;
        loop.post(() -> {
            onClosed = done;
            writeOrDelay();
        });
    }

    void adjustReserve(long bytes) {
        allocator.adjustReserve(bytes);
    }

    long freeBytes() {
        return allocator.freeBytes();
    }

    /** The free space that normal writes may use; negative if the reserve is in use. */
    long bytesAboveReserve() {
        return allocator.freeBytes() - allocator.reserveBytes();
    }

    /** See {@link Log#barrier}. Call on the log loop. */
    Optional<LogPosition> barrier(LogEntry mark) {
        if (closing || batchWriter.isRolledBack() || (isLowOnSpace() && !batchWriter.hasSpaceFor(mark))) {
            return Optional.empty();
        }
        try {
            segments.force();
        } catch (IOException error) {
            fail(error);
            return Optional.empty();
        }
        LogPosition position = new LogPosition(segments.activeNumber(), segments.position(), segments.writtenLsn());
        return append(mark).isEmpty() ? Optional.of(position) : Optional.empty();
    }

    // --- compaction (log loop) ---

    /**
     * Removes a sealed segment from the log. Syncs first, so that a power loss cannot undo the writes that superseded
     * the segment's entries.
     */
    SegmentGaps remove(SealedSegment removed, SegmentGaps gaps) {
        try {
            segments.force();
        } catch (IOException error) {
            fail(error);
        }
        SegmentGaps now = segments.remove(removed, gaps, batchWriter.hlcFloor());
        report = makeReport();
        return now;
    }

    /** Seals the active segment, so that it can be compacted. If the next one is not ready, requests that and returns false. */
    boolean sealEarly() {
        if (closing || batchWriter.isRolledBack()) {
            return false;
        }
        try {
            boolean sealed = rotate(segments.version());
            if (!sealed) {
                allocator.setPurpose(SegmentAllocator.Purpose.RELOCATION);
            }
            report = makeReport();
            return sealed;
        } catch (IOException error) {
            fail(error);
            return false;
        }
    }

    /**
     * Sets whether compaction needs space before it frees any.
     *
     * <p><b>Must</b>: other entries then wait if only its segment is left. Even small ones could otherwise use it up.
     */
    void setCompacting(boolean now) {
        boolean ended = compacting && !now;
        compacting = now;
        if (ended && queue.depth() > 0) {
            wake();
        }
    }

    /** The space that relocated entries may use. */
    long relocationBytes() {
        return allocatedBytes() + allocator.freeBytes() / config.segmentBytes() * config.segmentBytes();
    }

    /** Whether a delete has found no space since the last call. */
    boolean wasBlocked() {
        boolean was = blocked;
        blocked = false;
        return was;
    }

    /** Rechecks the free space after files were deleted. */
    void checkDiskSpace() {
        allocator.checkSpace();
    }

    /**
     * From now on, rejects relocated entries that wait for space. Compaction has stopped, so no space will be freed.
     */
    void cancelRelocations() {
        relocationsCancelled = true;
        allocator.setUrgent(true);
        wake();
    }

    // --- writing a batch (log loop) ---

    private void writeOrDelay() {
        if (delaying) {
            return;
        }
        if (batchDelay.shouldDelay(lastBatchEntries, queue.depth())) {
            delaying = true; // the wakeup stays pending, so producers do not post further ones
            loop.schedule(CommitBatchDelay.DELAY_NANOS, () -> {
                delaying = false;
                writeNextBatch();
            });
        } else {
            writeNextBatch();
        }
    }

    private void writeNextBatch() {
        queue.clearWakeup();
        if (stopped) {
            return;
        }
        try {
            queue.offerOnlyRelocations(compacting && space == LogSpace.EXHAUSTED && !hasFreeSegment() && !closing);
            LogEntry first = queue.peek();
            if (batchWriter.isRolledBack()) {
                retryRolledBackBatch();
            } else if (first == null) {
                finishIfClosing();
            } else if (batchWriter.hasSpaceFor(first) || rotate(first.minFormatVersion())) {
                lastBatchEntries = batchWriter.writeBatch(queue);
                afterBatch();
            } else {
                refuseWhileFull();
            }
        } catch (IOException error) {
            fail(error);
        }
    }

    private void afterBatch() {
        if (batchWriter.isRolledBack()) {
            allocator.setRefusedByDisk(true);
            report = makeReport();
            if (rollbacks++ > 0) {
                backOff();
            }
        } else {
            busySinceTimer = true;
            armIdleTimer();
            if (segments.position() > config.segmentBytes() / URGENT_ALLOCATION_DIVISOR) {
                allocator.setUrgent(true);
            }
            reportWhenDue();
        }
        wakeIfPending();
    }

    private void wakeIfPending() {
        if (!queue.isEmpty() || onClosed != null || batchWriter.isRolledBack()) {
            wake();
        }
    }

    private void finishIfClosing() throws IOException {
        if (onClosed == null) {
            return;
        }
        segments.force();
        stopped = true;
        report = makeReport();
        onClosed.run();
    }

    /**
     * Seals the active segment and switches to the next. Returns false if the next one is not ready.
     *
     * @param minFormatVersion minimum format version of the new segment
     */
    private boolean rotate(int minFormatVersion) throws IOException {
        DiskFile next = allocator.take();
        if (next == null) {
            allocator.setUrgent(true);
            return false;
        }
        segments.force();
        // The first Redis command changes the format twice in a row, and all writes would wait for the zeros.
        boolean mayRotateAtOnce = minFormatVersion > segments.version() && minFormatVersion < SegmentHeader.FORMAT;
        allocator.predict(segments.bytesPerSync(), mayRotateAtOnce);
        SealedSegment finished = segments.rotate(next, minFormatVersion, batchWriter.hlcFloor());
        if (finished == null) {
            allocator.markAllocationFailed(); // a replacement is allocated once there is space
            return false;
        }
        allocator.setUrgent(closing || relocationsCancelled);
        allocator.request(segments.activeNumber() + 1);
        onSealed.accept(finished);
        return true;
    }

    // --- full disk ---

    /** Backs off, so that a disk that fails every fsync for lack of space is not retried in a tight loop. */
    private void backOff() {
        backingOff = true;
        loop.schedule(DISK_CHECK_NANOS, () -> {
            backingOff = false;
            wake();
        });
    }

    private void retryRolledBackBatch() throws IOException {
        if (backingOff) {
            return;
        }
        if (rotate(segments.version())) {
            batchWriter.retryBatch();
            if (!batchWriter.isRolledBack()) {
                rollbacks = 0;
                allocator.setRefusedByDisk(false);
                report = makeReport();
            }
            afterBatch();
        } else if (onClosed != null && allocator.allocationFailed()) {
            fail(new DiskFullException("cannot write the remaining log entries at shutdown: the disk is full"));
        } else {
            // The batch was already accepted and blocks all later entries.
            allocator.setPurpose(SegmentAllocator.Purpose.DELETES);
        }
    }

    /**
     * Rejects the queued entries that may not wait for space. None of them was written, so "not applied" is accurate.
     *
     * <p>The other entries stay queued in order. If any of them is a relocated entry, the next segment may use the
     * entire reserve, even if that entry is not first: compaction frees the space for all of them.
     */
    private void refuseWhileFull() {
        if (!isLowOnSpace() && onClosed == null) {
            return;
        }
        blocked |= !allocator.canDeletesWait();
        Refusal why = isLowOnSpace() ? Refusal.DISK_FULL : Refusal.FAILED;
        for (LogEntry entry : queue.remove(this::isRefusedNow)) {
            batchWriter.refuse(entry, why);
            discardedWrites |= !entry.isRelocation();
        }
        SegmentAllocator.Purpose purpose = queue.hasRelocation()
                ? SegmentAllocator.Purpose.RELOCATION
                : queue.isEmpty() ? SegmentAllocator.Purpose.WRITES : SegmentAllocator.Purpose.DELETES;
        allocator.setPurpose(purpose);
        batchWriter.postCallbacks();
        if (queue.isEmpty()) {
            wakeIfPending();
        }
    }

    private boolean isRefusedNow(LogEntry entry) {
        return (entry.type().isRejectable() && !(allocator.canDeletesWait() && mayUseReserve(entry)))
                || onClosed != null
                || (relocationsCancelled && entry.isRelocation());
    }

    private void onSpaceChanged() {
        report = makeReport();
        wake();
    }

    // --- timers ---

    /**
     * Writes an idle mark when the log has no work. A batch header records only the durability of earlier batches, so
     * recovery would otherwise treat the last batch as unsynced. Also samples the CPU load.
     */
    private void idleTimer() {
        if (stopped || closing) {
            return;
        }
        if (!busySinceTimer && !batchWriter.isIdleMarkWritten() && !segments.hasUnsyncedData() && queue.isEmpty()) {
            LogEntry mark = LogEntry.idleMark();
            if (batchWriter.hasSpaceFor(mark)) {
                queue.offer(mark, true);
                wake();
            }
        }
        if (busySinceTimer && ++busyTicks % TICKS_PER_CPU_SAMPLE == 0) {
            batchDelay.updateCpuLoad(environment.cpuLoad());
        }
        idleTimerArmed = false;
        if (busySinceTimer || !batchWriter.isIdleMarkWritten()) {
            armIdleTimer();
        }
        busySinceTimer = false;
    }

    /** The timer stops once the idle mark is written, because each wake-up costs an idle node CPU time. */
    private void armIdleTimer() {
        if (!idleTimerArmed) {
            idleTimerArmed = true;
            loop.schedule(IDLE_MARK_NANOS, this::idleTimer);
        }
    }

    private void diskTimer() {
        if (!stopped) {
            allocator.checkSpace();
            loop.schedule(DISK_CHECK_NANOS, this::diskTimer);
        }
    }

    private void periodicTimer(long millis) {
        if (stopped) {
            return;
        }
        try {
            segments.force();
            reportWhenDue();
            loop.schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> periodicTimer(millis));
        } catch (IOException error) {
            fail(error);
        }
    }

    /**
     * Stops the log after an I/O error. Pending entries get no callback; the next start recovers from the disk. Runs on
     * the log loop.
     */
    private void fail(IOException error) {
        stopped = true;
        closing = true;
        onFailure.accept(error);
    }

    private void reportWhenDue() {
        spareBytes = measureSpareBytes();
        if (meter.isReportDue() || measureSpace() != space) {
            report = makeReport();
        }
    }

    private LogSpace measureSpace() {
        if (!isLowOnSpace()) {
            return LogSpace.AVAILABLE;
        }
        long segment = config.segmentBytes();
        long allocated = allocatedBytes();
        long forCompaction = hasFreeSegment() ? 0 : segment;
        if (allocated - forCompaction < segment / EXHAUSTED_SEGMENT_DIVISOR) {
            return LogSpace.EXHAUSTED;
        }
        return allocator.isFull() || allocated < segment / FULL_SEGMENT_DIVISOR ? LogSpace.FULL : LogSpace.AVAILABLE;
    }

    private long allocatedBytes() {
        return batchWriter.remainingBytes() + (allocator.hasSegment() ? config.segmentBytes() : 0L);
    }

    /** Compaction may borrow its segment from half of the indexes' reserve. */
    private long measureSpareBytes() {
        long segment = config.segmentBytes();
        long indexReserve = allocator.reserveBytes() - 2 * segment;
        long forDeletes = Math.max(0, allocator.freeBytes() - indexReserve - segment) / segment;
        long forCompaction = Math.max(0, allocator.freeBytes() - indexReserve / 2) / segment;
        return allocatedBytes() + Math.min(forDeletes, forCompaction - 1) * segment - segment / FULL_SEGMENT_DIVISOR;
    }

    private LogReport makeReport() {
        spareBytes = measureSpareBytes();
        space = measureSpace();
        return meter.report(segments.count(), segments.position(), space != LogSpace.AVAILABLE, allocator);
    }
}
