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
 * Drives the log loop. Each iteration writes the queued entries as one commit batch ({@link GroupWriter}), rotates to
 * the next segment if the active one is full, and rejects entries that a full disk cannot accept.
 *
 * <p><b>Must</b>: an I/O error stops the log permanently. After a failed fsync the state on disk is unknown, and a
 * second fsync of the same pages may falsely succeed. A full disk does not count as such an error.
 */
final class LogWriter {
    /** Interval of the timer that writes an idle mark once the log has no more work. */
    private static final long IDLE_MARK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** CPU load is sampled once per this many idle-timer ticks that saw work. */
    private static final int TIMES_BETWEEN_LOOKS = 4;

    private static final long DISK_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * When no new segment fits, 1/4 of the last one is withheld from new values, because deletes must not depend on a
     * new segment.
     */
    private static final int FULL_BELOW_SHARE = 4;

    private static final int EXHAUSTED_BELOW_SHARE = 8;

    private final LogConfig config;
    private final Loop loop;
    private final Consumer<IOException> failed;
    private final Consumer<Sealed> sealed;
    private final LogInbox inbox;
    private final SegmentSupply supply;
    private final LogMeter meter;
    private final Environment environment;
    private final int maxPayload;

    // Owned by the log loop.
    private final Segments segments;
    private final GroupWriter groups;
    private final GroupPause pause = new GroupPause();
    private boolean pausing;
    private int lastGroup;
    private int times;
    private boolean busySinceTimer;
    private boolean stopped;
    private boolean copiesGivenUp;
    /** Consecutive rollbacks of the current batch. */
    private int cuts;

    private boolean resting;
    private @Nullable Runnable whenEmpty;

    private volatile LogSpace space = LogSpace.AVAILABLE;
    private volatile boolean forgot;
    private volatile boolean closing;
    private volatile LogReport report;

    /**
     * @param owners the callback loops; the last is the log loop
     * @param sealed called on the log loop for each segment that is sealed
     */
    LogWriter(Log.Setup setup, Loop loop, Loop[] owners, Worker files, RecoveredLog log, Consumer<Sealed> sealed)
            throws IOException {
        this.config = setup.config();
        this.environment = setup.environment();
        this.loop = loop;
        this.failed = setup.failed();
        this.sealed = sealed;
        this.inbox = new LogInbox(config.queueEntries(), config.queueBytes());
        this.supply = new SegmentSupply(config, environment.disk(), files, loop, this::fail, this::spaceChanged);
        this.maxPayload = Math.min(
                config.segmentBytes()
                        - SegmentHeader.BYTES
                        - GroupBuffer.HEAD_BYTES
                        - LogFormat.HEADER
                        - LogFormat.ALIGN,
                LogFormat.MAX_ENTRY_BYTES - LogFormat.HEADER);
        this.meter = new LogMeter(setup.listener(), log.sealed());
        this.segments = new Segments(setup, log, meter);
        this.groups = new GroupWriter(config, segments, meter, owners, log.hlcFloor());
        supply.lookFirst();
        this.report = makeReport();
    }

    /** Starts the timers and the allocation of the next segment. Call on the log loop. */
    void start() {
        supply.want(segments.activeNumber() + 1);
        loop.after(IDLE_MARK_NANOS, this::idleTimer);
        loop.after(DISK_CHECK_NANOS, this::diskTimer);
        if (config.durability() instanceof Durability.Periodic(long millis)) {
            loop.after(TimeUnit.MILLISECONDS.toNanos(millis), () -> periodicTimer(millis));
        }
    }

    // --- thread-safe methods ---

    /** See {@link Log#append}. */
    Optional<Refusal> append(LogEntry entry) {
        Optional<Refusal> refusal = offer(entry);
        if (refusal.isEmpty()) {
            call();
        }
        return refusal;
    }

    /** See {@link Log#offer}. */
    Optional<Refusal> offer(LogEntry entry) {
        if (closing) {
            return Optional.of(Refusal.FAILED);
        }
        int mayBecome = entry.isCopy() ? 0 : LogMark.REWRITTEN_FIXED;
        if (entry.payloadBytes() + mayBecome > maxPayload) {
            return Optional.of(Refusal.TOO_LARGE);
        }
        boolean refusable = entry.type().refusable();
        if (refusable && !hasSpaceFor(entry)) {
            return Optional.of(Refusal.DISK_FULL);
        }
        if (!inbox.offer(entry, !refusable)) {
            return Optional.of(Refusal.OVERLOADED);
        }
        return Optional.empty();
    }

    private boolean hasSpaceFor(LogEntry entry) {
        return switch (space) {
            case AVAILABLE -> true;
            case FULL -> entry.priority() != SpacePriority.NORMAL;
            case EXHAUSTED -> entry.priority() == SpacePriority.REPLACEMENT;
        };
    }

    LogSpace space() {
        return space;
    }

    /** See {@link Log#headroomBytes}. */
    long headroomBytes() {
        return Math.max(config.segmentBytes(), supply.freeBytes() - config.reserveBytes()) / FULL_BELOW_SHARE;
    }

    /** Schedules a write on the log loop, unless one is already pending. */
    void call() {
        if (inbox.shouldCall()) {
            loop.post(this::turn);
        }
    }

    Segments segments() {
        return segments;
    }

    LogReport report() {
        return report;
    }

    int depth() {
        return inbox.depth();
    }

    /** Returns true if free space is too low to allocate segments for normal writes. */
    boolean shortOfSpace() {
        return supply.full() || supply.starved();
    }

    long diskBytes() {
        return supply.totalBytes();
    }

    /** Returns true if an entry was rejected after it had been queued, or if {@link #forgets} was called. */
    boolean forgot() {
        return forgot;
    }

    void forgets() {
        forgot = true;
    }

    /** Rejects new entries, writes and syncs the queued ones, then runs {@code done} on the log loop. */
    void close(Runnable done) {
        closing = true;
        loop.post(() -> {
            whenEmpty = done;
            turn();
        });
    }

    // --- compaction (log loop) ---

    /**
     * Removes a sealed segment from the log. Syncs first, so that a power loss cannot undo the writes that superseded
     * the segment's entries.
     */
    SegmentGaps remove(Sealed removed, SegmentGaps gaps) {
        try {
            segments.force();
        } catch (IOException broken) {
            fail(broken);
        }
        SegmentGaps now = segments.remove(removed, gaps, groups.hlcFloor());
        report = makeReport();
        return now;
    }

    /** Rechecks the free space after files were deleted. */
    void lookAtDisk() {
        supply.look();
    }

    /**
     * From now on, rejects relocated entries that wait for space. Compaction has stopped, so no space will be freed.
     */
    void giveUpCopies() {
        copiesGivenUp = true;
        call();
    }

    // --- writing a batch (log loop) ---

    private void turn() {
        if (pausing) {
            return;
        }
        if (pause.isWorthwhile(lastGroup, inbox.depth())) {
            pausing = true; // the wakeup stays pending, so producers do not post further ones
            loop.after(GroupPause.NANOS, () -> {
                pausing = false;
                write();
            });
        } else {
            write();
        }
    }

    private void write() {
        inbox.called();
        if (stopped) {
            return;
        }
        try {
            LogEntry first = inbox.peek();
            if (groups.isCutOff()) {
                writeAgain();
            } else if (first == null) {
                finish();
            } else if (groups.hasRoomFor(first) || rotate(first.since())) {
                lastGroup = groups.write(inbox);
                written();
            } else {
                refuseWhileFull();
            }
        } catch (IOException broken) {
            fail(broken);
        }
    }

    private void written() {
        if (groups.isCutOff()) {
            supply.refusedByDisk(true);
            report = makeReport();
            if (cuts++ > 0) {
                rest();
            }
        } else {
            busySinceTimer = true;
            reportWhenDue();
        }
        again();
    }

    private void again() {
        if (!inbox.isEmpty() || whenEmpty != null || groups.isCutOff()) {
            call();
        }
    }

    private void finish() throws IOException {
        if (whenEmpty == null) {
            return;
        }
        segments.force();
        stopped = true;
        report = makeReport();
        whenEmpty.run();
    }

    /**
     * Seals the active segment and switches to the next. Returns false if the next one is not ready.
     *
     * @param needs minimum format version of the new segment
     */
    private boolean rotate(int needs) throws IOException {
        DiskFile next = supply.take();
        if (next == null) {
            return false;
        }
        segments.force();
        Sealed finished = segments.rotate(next, needs, groups.hlcFloor());
        if (finished == null) {
            supply.missed(); // a replacement is allocated once there is space
            return false;
        }
        supply.want(segments.activeNumber() + 1);
        sealed.accept(finished);
        return true;
    }

    // --- full disk ---

    /** Backs off, so that a disk that fails every fsync for lack of space is not retried in a tight loop. */
    private void rest() {
        resting = true;
        loop.after(DISK_CHECK_NANOS, () -> {
            resting = false;
            call();
        });
    }

    private void writeAgain() throws IOException {
        if (resting) {
            return;
        }
        if (rotate(segments.version())) {
            groups.writeAgain();
            if (!groups.isCutOff()) {
                cuts = 0;
                supply.refusedByDisk(false);
                report = makeReport();
            }
            written();
        } else if (whenEmpty != null && supply.starved()) {
            fail(new DiskFullException("cannot write the remaining log entries at shutdown: the disk is full"));
        } else {
            supply.claim(SegmentSupply.Claim.DELETES); // the batch was already accepted and blocks all later entries
        }
    }

    /**
     * Rejects the queued entries that may not wait for space. None of them was written, so "not applied" is accurate.
     *
     * <p>The other entries stay queued in order. If any of them is a relocated entry, the next segment may use the
     * entire reserve, even if that entry is not first: compaction frees the space for all of them.
     */
    private void refuseWhileFull() {
        if (!shortOfSpace() && whenEmpty == null) {
            return;
        }
        Refusal why = shortOfSpace() ? Refusal.DISK_FULL : Refusal.FAILED;
        SegmentSupply.Claim claim = SegmentSupply.Claim.WRITES;
        for (int waiting = inbox.depth(); waiting > 0 && !inbox.isEmpty(); waiting--) {
            LogEntry entry = inbox.take();
            if (isRefusedNow(entry)) {
                groups.refuse(entry, why);
                forgot |= !entry.isCopy();
            } else {
                claim = claim.or(entry.isCopy() ? SegmentSupply.Claim.COPIES : SegmentSupply.Claim.DELETES);
                inbox.offer(entry, true);
            }
        }
        supply.claim(claim);
        groups.postEnds();
        if (inbox.isEmpty()) {
            again();
        }
    }

    private boolean isRefusedNow(LogEntry entry) {
        return (entry.type().refusable() && !(supply.servesDeletes() && entry.priority() == SpacePriority.REPLACEMENT))
                || whenEmpty != null
                || (copiesGivenUp && entry.isCopy());
    }

    private void spaceChanged() {
        report = makeReport();
        call();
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
        if (!busySinceTimer && !groups.isMarked() && !segments.unforced() && inbox.isEmpty()) {
            LogEntry mark = LogEntry.idleMark();
            if (groups.hasRoomFor(mark)) {
                inbox.offer(mark, true);
                call();
            }
        }
        if (busySinceTimer && ++times % TIMES_BETWEEN_LOOKS == 0) {
            pause.processors(environment.processorLoad());
        }
        busySinceTimer = false;
        loop.after(IDLE_MARK_NANOS, this::idleTimer);
    }

    private void diskTimer() {
        if (!stopped) {
            supply.look();
            loop.after(DISK_CHECK_NANOS, this::diskTimer);
        }
    }

    private void periodicTimer(long millis) {
        if (stopped) {
            return;
        }
        try {
            segments.force();
            reportWhenDue();
            loop.after(TimeUnit.MILLISECONDS.toNanos(millis), () -> periodicTimer(millis));
        } catch (IOException broken) {
            fail(broken);
        }
    }

    /**
     * Stops the log after an I/O error. Pending entries get no callback; the next start recovers from the disk. Runs on
     * the log loop.
     */
    private void fail(IOException broken) {
        stopped = true;
        closing = true;
        failed.accept(broken);
    }

    private void reportWhenDue() {
        if (meter.isReportDue() || measureSpace() != space) {
            report = makeReport();
        }
    }

    private LogSpace measureSpace() {
        if (!shortOfSpace()) {
            return LogSpace.AVAILABLE;
        }
        long segment = config.segmentBytes();
        long allocated = groups.remainingBytes() + (supply.hasSegment() ? segment : 0);
        if (allocated < segment / EXHAUSTED_BELOW_SHARE) {
            return LogSpace.EXHAUSTED;
        }
        return supply.full() || allocated < segment / FULL_BELOW_SHARE ? LogSpace.FULL : LogSpace.AVAILABLE;
    }

    private LogReport makeReport() {
        space = measureSpace();
        return meter.report(segments.count(), segments.position(), space != LogSpace.AVAILABLE, supply);
    }
}
