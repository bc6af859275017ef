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

/** An open log with its threads: its users append, read and close it here. */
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
     * What a log needs of its store.
     *
     * @param incarnation of the store, written into segments
     * @param failed hears of an I/O error: the log is at its end, nothing that waits is answered, and it is unknown what is on disk. On the
     *     log's loop
     * @param damaged hears of damage that the indexing of a segment found. On the log's loop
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

    /** Hears of each fsync. */
    public interface GroupListener {
        /** So many entries were made durable by one fsync that took so long. On the log's loop; must be cheap. */
        void groupDurable(int entries, long nanos);
    }

    /** @param owners the loops that entries name; the log's own comes after them: {@link #owner} */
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

    /** @param users all of them; compaction asks them in this order */
    public void serve(List<LogUser> users) {
        for (EntryType type : setup.formats.types()) {
            long served =
                    users.stream().filter(user -> user.types().contains(type)).count();
            Invariant.check(served == 1, "entries that nobody calls live would be lost by compaction");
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

    /** Starts timers and compaction. On the loop. */
    public void start() {
        writer.start();
        compactor().start();
    }

    private Compactor compactor() {
        Compactor present = compactor;
        if (present == null) {
            throw new IllegalStateException("a log is started when its users are known");
        }
        return present;
    }

    // --- index files of segments ---

    /** Makes those that are missing after a start, then runs {@code then}. On the loop, both. */
    public void indexSegments(Runnable then) {
        indexNext(recovered.sealed().iterator(), then);
    }

    /** One at a time, so that the making of new segments gets its turn between them. */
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
                        "Segment {} has no index file; the segment itself will be read instead",
                        sealed.number(),
                        failed);
            }
            loop.post(then);
        });
        if (!accepted) {
            log.warn("Segment {} gets its index file at the next start", sealed.number());
            then.run();
        }
    }

    // --- entries in ---

    /** The thread that owns the log. */
    public Loop loop() {
        return loop;
    }

    /** The number of {@link #loop} among the owners of entries. */
    public int owner() {
        return owner;
    }

    /** Queues it and calls the log, or tells why not, and then the entry's end hears nothing. Any thread. */
    public Optional<Refusal> append(LogEntry entry) {
        return writer.append(entry);
    }

    /** As {@link #append} for a caller that will {@link #call} the log once for several. Any thread. */
    public Optional<Refusal> offer(LogEntry entry) {
        return writer.offer(entry);
    }

    /** Something waits. Any thread. */
    public void call() {
        writer.call();
    }

    /** Makes {@code upTo} durably the least that {@link RecoveredLog#hlcFloor} will be after any later start. Any thread. */
    public void reserveHlc(long upTo, LogEntry.End end) {
        LogEntry reservation = LogEntry.of(LogMark.METADATA, 0, 0, upTo, new byte[] {1}, end);
        writer.append(reservation).ifPresent(end::refused);
    }

    /**
     * Something is no longer held here though others may have it: {@link LogEnd#forgot} says so, as it does when an entry that had been taken
     * was refused. Any thread.
     */
    public void forgets() {
        writer.forgets();
    }

    /** For entries that users append again themselves: their ends, and {@code done}, run on that owner's loop. */
    public Copies copies(int owner, Consumer<Copies.Result> done) {
        return new Copies(writer, owner, done);
    }

    // --- entries out ---

    public LogReader reader() {
        return reader;
    }

    /** On the loop. */
    public View view() {
        return writer.segments().view();
    }

    /** Tells what a segment holds; returns what it should hold and does not. Blocks. */
    public Optional<Damage> visit(Sealed segment, EntryVisitor visitor) throws IOException {
        return contents.visit(segment, visitor);
    }

    /**
     * Tells what the log holds, in the background and segment by segment, but passes over those without {@link EntryType#counted} entries:
     * for a user that looks for its own after a start. What cannot be read is tried again; the visitor may hear of an entry twice, on a
     * worker. On the loop; so is {@code then}.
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
                    damage.ifPresent(setup.damaged); // first: the user must not take what it found for everything
                    then.run();
                });
            } catch (IOException failed) {
                log.error("Segment {} could not be read after the start; trying again", segment.number(), failed);
                loop.post(again);
            }
        });
        if (!accepted) {
            again.run();
        }
    }

    /** Runs it where compaction reads. False when too many wait. Any thread. */
    public boolean onCompaction(Runnable task) {
        Worker present = compaction;
        return present != null && present.offer(task);
    }

    // --- reports, on any thread ---

    /** The greatest LSN that is durable. */
    public long durableLsn() {
        return writer.segments().durableLsn();
    }

    /** Entries that wait for the log's thread. */
    public int depth() {
        return writer.depth();
    }

    public LogReport report() {
        return writer.report();
    }

    /** Any thread. */
    public LogSpace space() {
        return writer.space();
    }

    /** How many bytes of values may be accepted and not yet stored, so that they fit even if the disk becomes full now. Any thread. */
    public long headroomBytes() {
        return writer.headroomBytes();
    }

    public CompactionReport compaction() {
        return compactor().report();
    }

    // --- the end ---

    /** Begins no more compaction; {@code quiet} runs on the loop when nothing of it changes files any more. Any thread. */
    public void stopCompaction(Runnable quiet) {
        loop.post(() -> compactor().stop(quiet));
    }

    /** Takes no more, writes and forces what is queued, then runs {@code done} on the loop. Any thread. */
    public void close(Runnable done) {
        writer.close(done);
    }

    /** Of a log that is closed: gives its threads back, and says where it ends. Any thread. */
    public LogEnd release() {
        Sealed active = view().active();
        files.close();
        if (compaction != null) {
            compaction.close();
        }
        return new LogEnd(durableLsn(), active.number(), active.end(), writer.forgot());
    }

    /** The log up to a moment. {@code active} is bounded by what was written at that moment. */
    public record View(List<Sealed> sealed, Sealed active) {
        public View {
            sealed = List.copyOf(sealed);
        }

        /** In the order of the log. */
        public List<Sealed> all() {
            List<Sealed> all = new ArrayList<>(sealed);
            all.add(active);
            return all;
        }
    }
}
