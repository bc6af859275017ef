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
    private final int owner;
    private final Worker files;
    private final LogWriter writer;
    private final SegmentContents contents;
    private final LogReader reader;
    private @Nullable Worker compaction;
    private @Nullable Compactor compactor;

    /**
     * Configuration and callbacks that the store provides.
     *
     * @param incarnation the store's incarnation, written to segment headers
     * @param failed called on the log loop after an I/O error. The log has stopped, pending entries get no callback,
     *     and the state on disk is unknown
     * @param damaged called on the log loop when indexing a segment finds corruption
     */
    public record Setup(
            LogConfig config,
            Environment environment,
            LogFormats formats,
            long storeId,
            int incarnation,
            GroupListener listener,
            Consumer<IOException> failed,
            Consumer<Damage> damaged) {}

    /** Observes each fsync. */
    public interface GroupListener {
        /**
         * Reports the number of entries that an fsync covered, and its duration. Runs on the log loop and must be
         * cheap.
         */
        void groupDurable(int entries, long nanos);
    }

    /** @param owners the loops that run entry callbacks. The log loop is added after them; see {@link #owner} */
    public Log(Setup setup, RecoveredLog recovered, Loop[] owners) throws IOException {
        this.setup = setup;
        this.recovered = recovered;
        this.loop = setup.environment.newLoop("log", setup.config.queueEntries());
        this.owner = owners.length;
        this.files = setup.environment.newWorker("log-files", 1, 1_024);
        Loop[] all = Arrays.copyOf(owners, owners.length + 1);
        all[owner] = loop;
        this.writer = new LogWriter(setup, loop, all, files, recovered, this::index);
        this.contents = new SegmentContents(setup.environment.disk(), setup.formats);
        this.reader = new LogReader(setup.formats, writer.segments());
    }

    /** Registers all log users. Compaction queries them in the given order. */
    public void serve(List<LogUser> users) {
        for (EntryType type : setup.formats.types()) {
            long served =
                    users.stream().filter(user -> user.types().contains(type)).count();
            Invariant.check(
                    served == 1,
                    "each entry type must have exactly one log user, or compaction would lose its entries");
        }
        compaction = setup.environment.newWorker("log-compaction", 1, 16);
        compactor = new Compactor(
                new Compactor.Setup(
                        setup.config.compaction(),
                        setup.environment.disk(),
                        setup.environment.clock(),
                        loop,
                        compaction,
                        files,
                        writer,
                        contents,
                        setup.formats,
                        owner,
                        users),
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
    private void indexNext(Iterator<Sealed> rest, Runnable then) {
        if (rest.hasNext()) {
            index(rest.next(), () -> indexNext(rest, then));
        } else {
            then.run();
        }
    }

    private void index(Sealed sealed) {
        index(sealed, () -> {});
    }

    private void index(Sealed sealed, Runnable then) {
        boolean accepted = files.offer(() -> {
            try {
                Optional<Damage> damage = contents.index(sealed);
                damage.ifPresent(found -> loop.post(() -> setup.damaged.accept(found)));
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
    public int owner() {
        return owner;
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
     * Like {@link #append}, but does not wake the writer. Queue several entries, then use {@link #call} once.
     * Thread-safe.
     */
    public Optional<Refusal> offer(LogEntry entry) {
        return writer.offer(entry);
    }

    /** Wakes the writer to process the queued entries. Thread-safe. */
    public void call() {
        writer.call();
    }

    /** Durably ensures that {@link RecoveredLog#hlcFloor} is at least {@code upTo} after any restart. Thread-safe. */
    public void reserveHlc(long upTo, LogEntry.End end) {
        LogEntry reservation = LogEntry.of(LogMark.METADATA, 0, 0, upTo, new byte[] {1}, end);
        writer.append(reservation).ifPresent(end::refused);
    }

    /**
     * Records that this store has discarded a write that other stores may hold. This sets {@link LogEnd#forgot}, as
     * does the rejection of an entry that was already queued. Thread-safe.
     */
    public void forgets() {
        writer.forgets();
    }

    /** Starts a relocation on behalf of a log user. Its callbacks, including {@code done}, run on the owner's loop. */
    public Copies copies(int owner, Consumer<Copies.Result> done) {
        return new Copies(writer, owner, done);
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
    public Optional<Damage> visit(Sealed segment, EntryVisitor visitor) throws IOException {
        return contents.visit(segment, visitor);
    }

    /**
     * Scans the log in the background so that a user can restore its state at startup. Segments without {@link
     * EntryType#counted} entries are skipped.
     *
     * <p>The visitor runs on a worker. Failed reads are retried, so it may receive an entry twice. Call on the log
     * loop, where {@code then} also runs.
     */
    public void recover(View found, EntryVisitor visitor, Runnable then) {
        recover(found.all().iterator(), visitor, then);
    }

    private void recover(Iterator<Sealed> rest, EntryVisitor visitor, Runnable then) {
        if (rest.hasNext()) {
            recover(rest.next(), visitor, () -> recover(rest, visitor, then));
        } else {
            then.run();
        }
    }

    private void recover(Sealed segment, EntryVisitor visitor, Runnable then) {
        Runnable again = () -> loop.after(RETRY_NANOS, () -> recover(segment, visitor, then));
        boolean accepted = files.offer(() -> {
            try {
                Optional<Damage> damage = contents.visitCounted(segment, visitor);
                loop.post(() -> {
                    // report damage first, so that the user does not treat its state as complete
                    damage.ifPresent(setup.damaged);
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
    public boolean onCompaction(Runnable task) {
        Worker present = compaction;
        return present != null && present.offer(task);
    }

    // --- statistics (thread-safe) ---

    /** Returns the highest durable LSN. */
    public long durableLsn() {
        return writer.segments().durableLsn();
    }

    /** Returns the number of queued entries. */
    public int depth() {
        return writer.depth();
    }

    public LogReport report() {
        return writer.report();
    }

    public LogSpace space() {
        return writer.space();
    }

    /** Returns the value bytes that may be accepted but not yet written and still fit if the disk fills up now. */
    public long headroomBytes() {
        return writer.headroomBytes();
    }

    public CompactionReport compaction() {
        return compactor().report();
    }

    // --- shutdown ---

    /** Stops compaction. The callback runs on the log loop once compaction no longer changes files. Thread-safe. */
    public void stopCompaction(Runnable quiet) {
        loop.post(() -> compactor().stop(quiet));
    }

    /** Rejects new entries, writes and syncs the queued ones, then runs {@code done} on the log loop. Thread-safe. */
    public void close(Runnable done) {
        writer.close(done);
    }

    /** Releases the workers of a closed log and returns its end position. May be called on any thread. */
    public LogEnd release() {
        Sealed active = view().active();
        files.close();
        if (compaction != null) {
            compaction.close();
        }
        return new LogEnd(durableLsn(), active.number(), active.end(), writer.forgot());
    }

    /** A snapshot of the log. {@code active} covers only the data that was written when the snapshot was taken. */
    public record View(List<Sealed> sealed, Sealed active) {
        public View {
            sealed = List.copyOf(sealed);
        }

        /** Returns all segments in log order. */
        public List<Sealed> all() {
            List<Sealed> all = new ArrayList<>(sealed);
            all.add(active);
            return all;
        }
    }
}
