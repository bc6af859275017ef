package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogEntry.Refusal;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open log and its threads. This is the entry point for appending, reading and closing; the package documentation
 * describes the write path.
 */
public final class Log {
    private static final Logger log = LoggerFactory.getLogger(Log.class);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Setup setup;
    private final RecoveredLog recovered;
    private final Loop loop;
    private final int logLoopOwner;
    private final Worker fileWorker;
    private final LogWriter writer;
    private final SegmentContents contents;
    private final LogReader reader;
    private @Nullable Worker compactionWorker;
    private @Nullable Compactor compactor;

    /**
     * Configuration and callbacks that the store provides.
     *
     * @param incarnation the store's incarnation, written to segment headers
     * @param onFailure called on the log loop after an I/O error. The log has stopped, pending entries get no callback,
     *     and the state on disk is unknown
     * @param onDamage called on the log loop when indexing a segment finds corruption
     */
    public record Setup(
            LogConfig config,
            Environment environment,
            LogFormats formats,
            long storeId,
            int incarnation,
            FsyncListener listener,
            Consumer<IOException> onFailure,
            Consumer<Damage> onDamage) {}

    /** Observes each fsync. */
    public interface FsyncListener {
        /**
         * Reports the number of entries that an fsync covered, and its duration. Runs on the log loop and must be
         * cheap.
         */
        void onFsync(int entries, long nanos);
    }

    /** @param owners the loops that run entry callbacks. The log loop is added after them; see {@link #logLoopOwner} */
    public Log(Setup setup, RecoveredLog recovered, Loop[] owners) throws IOException {
        this.setup = setup;
        this.recovered = recovered;
        this.loop = setup.environment.newLoop("log", setup.config.queueEntries());
        this.logLoopOwner = owners.length;
        this.fileWorker = setup.environment.newWorker("log-files", 1, 1_024);
        Loop[] all = Arrays.copyOf(owners, owners.length + 1);
        all[logLoopOwner] = loop;
        this.writer = new LogWriter(setup, loop, all, fileWorker, recovered, this::index);
        this.contents = new SegmentContents(setup.environment.disk(), setup.formats);
        this.reader = new LogReader(setup.formats, writer.segments());
    }

    /** Registers all log users. Compaction queries them in the given order. */
    public void registerUsers(List<LogUser> users) {
        for (EntryType type : setup.formats.types()) {
            long served =
                    users.stream().filter(user -> user.types().contains(type)).count();
            Invariant.check(
                    served == 1,
                    "each entry type must have exactly one log user, or compaction would lose its entries");
        }
        compactionWorker = setup.environment.newWorker("log-compaction", 1, 16);
        compactor = new Compactor(
                new Compactor.Setup(
                        setup.config.compaction(),
                        setup.environment.disk(),
                        setup.environment.clock(),
                        loop,
                        compactionWorker,
                        fileWorker,
                        writer,
                        contents,
                        setup.formats,
                        logLoopOwner,
                        users,
                        setup.environment.memory()),
                recovered.gaps());
    }

    /** Starts the timers and compaction. Call on the log loop. */
    public void start() {
        writer.start();
        compactor().start();
    }

    private Compactor compactor() {
        Compactor present = compactor;
        if (present == null) {
            throw new IllegalStateException("the log's users have not been registered");
        }
        return present;
    }

    // --- segment index files ---

    /** Creates the index files that are missing at startup, then runs {@code then}. Both run on the log loop. */
    public void indexSegments(Runnable then) {
        indexNext(recovered.sealed().iterator(), then);
    }

    /** Indexes one segment at a time, so that the worker can allocate new segments in between. */
    private void indexNext(Iterator<SealedSegment> rest, Runnable then) {
        if (rest.hasNext()) {
            index(rest.next(), () -> indexNext(rest, then));
        } else {
            then.run();
        }
    }

    private void index(SealedSegment sealed) {
        index(sealed, () -> {});
    }

    private void index(SealedSegment sealed, Runnable then) {
        boolean accepted = fileWorker.offer(() -> {
            try {
                Optional<Damage> damage = contents.index(sealed, writer.isLowOnSpace());
                damage.ifPresent(found -> loop.post(() -> setup.onDamage.accept(found)));
            } catch (IOException failed) {
                log.warn(
                        "Failed to write the index file of segment {}; the segment will be scanned instead",
                        sealed.number(),
                        failed);
            }
            loop.post(then);
        });
        if (!accepted) {
            log.warn(
                    "Segment {} was not indexed because the file worker rejected the task; it will be indexed at the next start",
                    sealed.number());
            then.run();
        }
    }

    // --- appending ---

    /** Returns the log loop, which owns all log state. */
    public Loop loop() {
        return loop;
    }

    /** Returns the owner index for entries whose callbacks run on {@link #loop}. */
    public int logLoopOwner() {
        return logLoopOwner;
    }

    /**
     * Queues the entry and wakes the writer. Thread-safe.
     *
     * @return the reason if the entry was rejected; its callback does not run in that case
     */
    public Optional<Refusal> append(LogEntry entry) {
        return writer.append(entry);
    }

    /**
     * Like {@link #append}, but does not wake the writer. Queue several entries, then use {@link #wakeWriter} once.
     * Thread-safe.
     */
    public Optional<Refusal> enqueue(LogEntry entry) {
        return writer.enqueue(entry);
    }

    /** Wakes the writer to process the queued entries. Thread-safe. */
    public void wakeWriter() {
        writer.wake();
    }

    /** Durably ensures that {@link RecoveredLog#hlcFloor} is at least {@code upTo} after any restart. Thread-safe. */
    public void reserveHlc(long upTo, LogEntry.Callback callback) {
        LogEntry reservation = LogEntry.of(ControlEntryType.HLC_RESERVATION, 0, 0, upTo, new byte[] {1}, callback);
        writer.append(reservation).ifPresent(callback::onRefused);
    }

    /**
     * Records that this store has discarded a write that other stores may hold. This sets {@link LogEnd#discardedWrites}, as
     * does the rejection of an entry that was already queued. Thread-safe.
     */
    public void markWritesDiscarded() {
        writer.markWritesDiscarded();
    }

    /** Starts a relocation on behalf of a log user. Its callbacks, including {@code done}, run on the owner's loop. */
    public Relocation newRelocation(int owner, Consumer<Relocation.Result> done) {
        return new Relocation(writer, owner, done);
    }

    /**
     * Syncs the log and returns its end. The callbacks of all earlier entries, and of no later one, have been posted to their loops. Call on the log loop.
     *
     * @param declared runs on the log loop once a synced batch header declares the position durable, so that recovery will not move an earlier entry
     * @return empty if the log cannot write now
     */
    public Optional<LogPosition> barrier(Runnable declared) {
        return writer.barrier(LogEntry.syncedMark(logLoopOwner, new LogEntry.Callback() {
            @Override
            public void onDurable(LogEntry.Header header) {
                declared.run();
            }

            @Override
            public void onRefused(Refusal why) {
                // Only a closing log refuses the mark.
            }
        }));
    }

    // --- reading ---

    public LogReader reader() {
        return reader;
    }

    /** Returns a snapshot of the segments. Call on the log loop. */
    public View view() {
        return writer.segments().view();
    }

    /** Visits the indexed entries of a segment and returns the damage found, if any. Blocks. */
    public Optional<Damage> visit(SealedSegment segment, EntryVisitor visitor) throws IOException {
        return contents.visit(segment, visitor);
    }

    /**
     * Like {@link #visit}, for the entries after a position.
     *
     * @param relocated receives the copies that compaction made, instead of {@code appended}
     */
    public Optional<Damage> visitAfter(
            LogPosition position, SealedSegment segment, EntryVisitor appended, EntryVisitor relocated)
            throws IOException {
        if (segment.number() < position.segment()
                || (segment.number() == position.segment() && segment.end() <= position.offset())) {
            return Optional.empty();
        }
        return visit(segment, entry -> {
            if (entry.lsn() >= segment.segment().firstLsn()) {
                if (entry.lsn() > position.lsn()) {
                    appended.visit(entry);
                }
            } else if (segment.number() > position.segment() || entry.at().offset() >= position.offset()) {
                relocated.visit(entry);
            }
        });
    }

    /**
     * Scans the log in the background so that a user can restore its state at startup. Segments without {@link
     * EntryType#isCountedInIndex} entries are skipped.
     *
     * <p>The visitor runs on a worker. Failed reads are retried, so it may receive an entry twice. Call on the log
     * loop, where {@code then} also runs.
     */
    public void recover(View found, EntryVisitor visitor, Runnable then) {
        recover(found.all().iterator(), visitor, then);
    }

    private void recover(Iterator<SealedSegment> rest, EntryVisitor visitor, Runnable then) {
        if (rest.hasNext()) {
            recover(rest.next(), visitor, () -> recover(rest, visitor, then));
        } else {
            then.run();
        }
    }

    private void recover(SealedSegment segment, EntryVisitor visitor, Runnable then) {
        Runnable again = () -> loop.schedule(RETRY_NANOS, () -> recover(segment, visitor, then));
        boolean accepted = fileWorker.offer(() -> {
            try {
                Optional<Damage> damage = contents.visitCounted(segment, visitor);
                loop.post(() -> {
                    // report damage first, so that the user does not treat its state as complete
                    damage.ifPresent(setup.onDamage);
                    then.run();
                });
            } catch (IOException failed) {
                log.error("Failed to read segment {} during recovery; retrying", segment.number(), failed);
                loop.post(again);
            }
        });
        if (!accepted) {
            again.run();
        }
    }

    /** Runs the task on the compaction worker. Returns false if its queue is full. Thread-safe. */
    public boolean runOnCompactionWorker(Runnable task) {
        Worker present = compactionWorker;
        return present != null && present.offer(task);
    }

    // --- statistics (thread-safe) ---

    /** Returns the highest durable LSN. */
    public long durableLsn() {
        return writer.segments().durableLsn();
    }

    /** Returns the number of queued entries. */
    public int queueDepth() {
        return writer.queueDepth();
    }

    public LogReport report() {
        return writer.report();
    }

    /** Changes the space that only index files and compaction may use, in addition to the configured reserve. */
    public void adjustReserve(long bytes) {
        writer.adjustReserve(bytes);
    }

    /** Returns the free disk space, as of the last second. */
    public long freeBytes() {
        return writer.freeBytes();
    }

    /** Returns the size of the file system, as of the last second. */
    public long volumeBytes() {
        return writer.diskBytes();
    }

    /** Returns true if the free space is below the reserve, or the next segment does not fit. */
    public boolean isLowOnSpace() {
        return writer.isLowOnSpace();
    }

    public LogSpace space() {
        return writer.space();
    }

    /** Returns the value bytes that may be accepted but not yet written and still fit if the disk fills up now. */
    public long headroomBytes() {
        return writer.headroomBytes();
    }

    /**
     * Returns the bytes that may still be written into the reserve, so that a segment remains for compaction and a part
     * of one for deletes. Negative if less remains. Thread-safe.
     */
    public long spareBytes() {
        return writer.spareBytes();
    }

    /** Compacts sooner and for smaller gains during the next seconds, because work waits for {@link #spareBytes}. Thread-safe. */
    public void reclaimUrgently() {
        loop.post(() -> compactor().reclaimUrgently());
    }

    /** The format version of the active segment, which never decreases. Thread-safe. */
    public int formatVersion() {
        return writer.segments().version();
    }

    public CompactionReport compactionReport() {
        return compactor().report();
    }

    // --- shutdown ---

    /** Stops compaction. The callback runs on the log loop once compaction no longer changes files. Thread-safe. */
    public void stopCompaction(Runnable onStopped) {
        loop.post(() -> compactor().stop(onStopped));
    }

    /** Rejects new entries, writes and syncs the queued ones, then runs {@code done} on the log loop. Thread-safe. */
    public void close(Runnable done) {
        writer.close(done);
    }

    /** Releases the workers of a closed log and returns its end position. May be called on any thread. */
    public LogEnd release() {
        SealedSegment active = view().active();
        fileWorker.close();
        if (compactionWorker != null) {
            compactionWorker.close();
        }
        return new LogEnd(durableLsn(), active.number(), active.end(), writer.discardedWrites());
    }

    /** A snapshot of the log. {@code active} covers only the data that was written when the snapshot was taken. */
    public record View(List<SealedSegment> sealed, SealedSegment active) {
        public View {
            sealed = List.copyOf(sealed);
        }

        /** Returns all segments in log order. */
        public List<SealedSegment> all() {
            List<SealedSegment> all = new ArrayList<>(sealed);
            all.add(active);
            return all;
        }
    }
}
