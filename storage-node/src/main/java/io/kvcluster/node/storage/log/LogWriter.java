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
 * The log thread's work: each turn has what is queued written as one group ({@link GroupWriter}), goes on in the next segment when the
 * active one is full, and refuses what a full disk cannot take. Runs on its own loop.
 *
 * <p><b>Must</b>: after a failed fsync it is unknown what is on disk, and a second one of the same pages may lie. So an I/O error ends the
 * log for good. A disk that is full is not broken.
 */
final class LogWriter {
    /** A log that is idle says so on disk within this time. */
    private static final long IDLE_MARK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** So many of these times pass between two looks at the processors, while there is work. */
    private static final int TIMES_BETWEEN_LOOKS = 4;

    private static final long DISK_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** When no further segment fits, this part of the last one is kept for deletes: they must not depend on a new segment. */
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

    // Owned by the loop.
    private final Segments segments;
    private final GroupWriter groups;
    private final GroupPause pause = new GroupPause();
    private boolean pausing;
    private int lastGroup;
    private int times;
    private boolean busySinceTimer;
    private boolean stopped;
    private boolean copiesGivenUp;
    /** How often one group was cut off. */
    private int cuts;

    private boolean resting;
    private @Nullable Runnable whenEmpty;

    private volatile LogSpace space = LogSpace.AVAILABLE;
    private volatile boolean forgot;
    private volatile boolean closing;
    private volatile LogReport report;

    /** @param owners the log's own loop is the last. @param sealed hears of each segment that is finished, on the loop */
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

    /** Starts the timers and the making of the next segment. On the loop. */
    void start() {
        supply.want(segments.activeNumber() + 1);
        loop.after(IDLE_MARK_NANOS, this::idleTimer);
        loop.after(DISK_CHECK_NANOS, this::diskTimer);
        if (config.durability() instanceof Durability.Periodic(long millis)) {
            loop.after(TimeUnit.MILLISECONDS.toNanos(millis), () -> periodicTimer(millis));
        }
    }

    // --- any thread

    /** Queues it and calls the log, or tells why not, and then the entry's end hears nothing. */
    Optional<Refusal> append(LogEntry entry) {
        Optional<Refusal> refusal = offer(entry);
        if (refusal.isEmpty()) {
            call();
        }
        return refusal;
    }

    /** As {@link #append} for a caller that will {@link #call} the log once for several. */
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

    /** As {@link Log#headroomBytes}. */
    long headroomBytes() {
        return Math.max(config.segmentBytes(), supply.freeBytes() - config.reserveBytes()) / FULL_BELOW_SHARE;
    }

    /** Something waits. */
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

    /** New segments cannot be made for writes. */
    boolean shortOfSpace() {
        return supply.full() || supply.starved();
    }

    long diskBytes() {
        return supply.totalBytes();
    }

    /** An append that had been taken was refused, or {@link #forgets} was told. */
    boolean forgot() {
        return forgot;
    }

    void forgets() {
        forgot = true;
    }

    /** Takes no more, writes what is queued, forces it, then runs {@code done} on the loop. */
    void close(Runnable done) {
        closing = true;
        loop.post(() -> {
            whenEmpty = done;
            turn();
        });
    }

    // --- compaction, on the loop

    /**
     * Takes a sealed segment out of the log. Everything that was written is durable then, so that an entry is never removed for a copy
     * that a power cut takes back.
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

    /** Space was given back. */
    void lookAtDisk() {
        supply.look();
    }

    /** From now on copies that wait for space are refused: none is given back for them. */
    void giveUpCopies() {
        copiesGivenUp = true;
        call();
    }

    // --- a turn

    private void turn() {
        if (pausing) {
            return;
        }
        if (pause.isWorthwhile(lastGroup, inbox.depth())) {
            pausing = true; // the givers of further entries need not call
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

    /** False when the next segment is not there yet. @param needs the version of the format that it has at least */
    private boolean rotate(int needs) throws IOException {
        DiskFile next = supply.take();
        if (next == null) {
            return false;
        }
        segments.force();
        Sealed finished = segments.rotate(next, needs, groups.hlcFloor());
        if (finished == null) {
            supply.missed(); // another is made in its place, when there is space
            return false;
        }
        supply.want(segments.activeNumber() + 1);
        sealed.accept(finished);
        return true;
    }

    // --- a disk that is full

    /** A disk that says at each fsync that it is full is not asked without pause. */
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
            fail(new DiskFullException("the last entries cannot be written"));
        } else {
            supply.claim(SegmentSupply.Claim.DELETES); // they were taken, and nothing else goes on before them
        }
    }

    /**
     * Nothing that waits was written, so "not applied" is true. What is not refused waits in its order; when a copy is among it the
     * segment may come out of the reserve, also if something else is first: compaction is what makes space for both.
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

    // --- timers

    /** After work the durable LSN on disk is one group old; an idle log says that the last group is durable too. */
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

    /** Any I/O error of the log. On the loop. Nothing that waits is answered: the next start goes on from what is on the disk. */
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
