package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims the space of dead entries (ADR 10). Owned by the log loop.
 *
 * <p>About once a second, the compactor collects the live bytes per segment from the log users. If the sealed segment
 * with the lowest live ratio is below the threshold, it runs a {@link CompactionRound}. One round runs at a time, at a
 * rate that grows with the reclaimable space. The segment is then removed in an order that is safe against a crash at
 * any point:
 * <ol>
 * <li>All relocated entries are durable, and no user references the segment or has reread the log during the round.
 * <li>{@link SegmentGaps} durably records the removal.
 * <li>The segment's files are deleted after the last reader has released them.
 * </ol>
 */
final class Compactor implements CompactionRound.Ties {
    private static final Logger log = LoggerFactory.getLogger(Compactor.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * Slices in flight at maximum urgency. Each slice waits in the queues of the core loops and the log, so the same
     * rate needs more slices under load. Their live bytes bound the compaction data that can be queued ahead of a
     * client's write.
     */
    private static final int MOST_SLICES = 32;

    private static final long DAMAGED_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * Dependencies of the compactor.
     *
     * @param files the worker that creates, indexes and deletes segment files
     * @param owner the owner index of the log loop; see {@link Log#owner}
     */
    record Setup(
            CompactionBounds bounds,
            Disk disk,
            Clock clock,
            Loop loop,
            Worker worker,
            Worker files,
            LogWriter log,
            SegmentContents contents,
            LogFormats formats,
            int owner,
            List<LogUser> users) {}

    private final Setup setup;
    private final Map<Integer, SegmentSummary> summaries = new HashMap<>();
    /** Bytes of dead entries that were retained because they shadow other entries, by segment. */
    private final Map<Integer, Long> kept = new HashMap<>();

    private final Map<Integer, Long> leftAloneUntil = new HashMap<>();
    private final List<Sealed> leaving = new ArrayList<>();
    private SegmentGaps gaps;
    private @Nullable CompactionRound round;
    private double urgency = 1;
    private boolean saving;
    private boolean stopped;
    private @Nullable Runnable whenQuiet;
    private long rounds;
    private long aborted;
    private long rewrittenBytes;
    private long freedBytes;
    private long sealedBytes;
    private long liveBytes;
    private volatile CompactionReport report = CompactionReport.NONE;

    Compactor(Setup setup, SegmentGaps gaps) {
        this.setup = setup;
        this.gaps = gaps;
    }

    CompactionReport report() {
        return report;
    }

    /** Starts the periodic check. This and the following methods run on the log loop. */
    void start() {
        setup.loop.after(LOOK_NANOS, this::look);
    }

    /**
     * Stops compaction.
     *
     * @param quiet runs when no compaction work that changes files is in progress
     */
    void stop(Runnable quiet) {
        stopped = true;
        whenQuiet = quiet;
        setup.log.giveUpCopies();
        quietly();
    }

    private void quietly() {
        Runnable then = whenQuiet;
        if (then != null && round == null && !saving) {
            whenQuiet = null;
            then.run();
        }
    }

    // --- segment selection ---

    private void look() {
        if (stopped) {
            return;
        }
        if (!leaving.isEmpty() && !saving) {
            save();
        }
        lookNow();
        setup.loop.after(LOOK_NANOS, this::look);
    }

    private void lookNow() {
        if (stopped) {
            return;
        }
        // List the sealed segments before querying the users, so that their counts cover every entry in these segments.
        List<Sealed> segments = view().sealed();
        liveBytes(answer -> answer.ifPresent(live -> counted(segments, live)));
    }

    @Override
    public void liveBytes(Consumer<Optional<Map<Integer, Long>>> answer) {
        liveBytes(setup.users.iterator(), new TreeMap<>(), answer);
    }

    private void liveBytes(
            Iterator<LogUser> rest, Map<Integer, Long> sum, Consumer<Optional<Map<Integer, Long>>> answer) {
        if (!rest.hasNext()) {
            answer.accept(Optional.of(sum));
            return;
        }
        rest.next().liveBytes(live -> {
            if (live.isEmpty()) {
                answer.accept(live);
                return;
            }
            live.get().forEach((segment, bytes) -> sum.merge(segment, bytes, Long::sum));
            liveBytes(rest, sum, answer);
        });
    }

    private void counted(List<Sealed> segments, Map<Integer, Long> named) {
        sealedBytes = 0;
        liveBytes = 0;
        double least = 1;
        Sealed emptiest = null;
        for (Sealed segment : segments) {
            int number = segment.number();
            long live = named.getOrDefault(number, 0L) + kept.getOrDefault(number, 0L);
            sealedBytes += segment.end();
            liveBytes += live;
            double ratio = (double) live / segment.end();
            if (ratio < least && setup.clock.nanos() >= leftAloneUntil.getOrDefault(number, Long.MIN_VALUE)) {
                least = ratio;
                emptiest = segment;
            }
        }
        boolean shortOfSpace = setup.log.shortOfSpace();
        long rest = setup.bounds.rest(setup.log.diskBytes());
        urgency = shortOfSpace
                ? CompactionBounds.MAX_URGENCY
                : CompactionBounds.urgency(sealedBytes, Math.max(liveBytes, rest));
        publish();
        int limit = setup.bounds.limitPercent(shortOfSpace, sealedBytes <= rest, urgency);
        boolean mayBegin = round == null && !stopped && 100 * least < limit;
        if (emptiest != null && mayBegin && view().sealed().contains(emptiest)) {
            begin(emptiest);
        }
    }

    private void begin(Sealed segment) {
        try {
            CompactionRound next = new CompactionRound(this, segment);
            round = next;
            next.begin();
        } catch (IOException failed) {
            leaveAlone(segment, failed.toString());
        }
    }

    private void leaveAlone(Sealed segment, String why) {
        aborted++;
        leftAloneUntil.put(segment.number(), setup.clock.nanos() + DAMAGED_NANOS);
        log.warn("Segment {} was not compacted: {}", segment.number(), why);
        publish();
    }

    private void publish() {
        report = new CompactionReport(rounds, aborted, rewrittenBytes, freedBytes, sealedBytes, liveBytes);
    }

    // --- segment removal ---

    @Override
    public void end(@Nullable String why) {
        CompactionRound ended = round;
        round = null;
        if (ended == null) {
            throw new IllegalStateException("no compaction round is in progress");
        }
        Sealed victim = ended.victim();
        if (why != null) {
            if (!stopped) {
                leaveAlone(victim, why);
                if (!ended.invalid().isEmpty()) {
                    setup.users.forEach(user -> user.damaged(victim, ended.invalid()));
                }
            }
        } else if (ended.isOutdated()) {
            aborted++; // the next round uses the rebuilt index
        } else {
            remove(victim);
        }
        quietly();
    }

    private void remove(Sealed victim) {
        gaps = setup.log.remove(victim, gaps);
        summaries.remove(victim.number());
        kept.remove(victim.number());
        leftAloneUntil.remove(victim.number());
        rounds++;
        freedBytes += victim.end();
        leaving.add(victim);
        publish();
        if (!saving) {
            save();
        }
        lookNow();
    }

    /**
     * Persists the pending removals; the files are deleted once that is durable. Segments removed during a save go into
     * the next one. Each save includes all earlier removals, so that a segment never disappears while one that was
     * removed earlier is still part of the log.
     */
    private void save() {
        SegmentGaps now = gaps;
        List<Sealed> gone = List.copyOf(leaving);
        saving = setup.files.offer(() -> {
            boolean saved = saveNow(now);
            setup.loop.post(() -> saved(gone, saved));
        });
    }

    private boolean saveNow(SegmentGaps now) {
        try {
            now.save(setup.disk);
            return true;
        } catch (IOException failed) {
            log.warn(
                    "Failed to record the removal of compacted segments; their files are kept until a retry succeeds",
                    failed);
            return false;
        }
    }

    private void saved(List<Sealed> gone, boolean saved) {
        if (!saved) {
            saving = false;
            quietly();
            return;
        }
        leaving.removeAll(gone);
        for (Sealed segment : gone) {
            segment.segment().readers().retire(() -> {
                if (!setup.files.offer(() -> delete(segment.segment()))) {
                    log.warn(
                            "Segment {} was not deleted because the file worker rejected the task; it will be deleted at the next start",
                            segment.number());
                }
            });
        }
        // Queued after the deletions, so that the space check sees their effect and a graceful shutdown waits for them.
        boolean accepted = setup.files.offer(() -> setup.loop.post(this::deleted));
        if (!accepted) {
            deleted();
        }
    }

    private void deleted() {
        saving = false;
        setup.log.lookAtDisk();
        if (!stopped && !leaving.isEmpty()) {
            save();
        }
        quietly();
    }

    private void delete(SegmentFile segment) {
        try {
            segment.file().close();
            setup.disk.delete(SegmentFile.name(segment.number()));
            setup.disk.delete(SegmentFile.path(segment.number(), SegmentIndex.SUFFIX));
        } catch (IOException failed) {
            log.warn("Failed to delete segment {}; it will be deleted at the next start", segment.number(), failed);
        }
    }

    // --- services for the current round ---

    @Override
    public Worker worker() {
        return setup.worker;
    }

    @Override
    public Loop loop() {
        return setup.loop;
    }

    @Override
    public SegmentContents contents() {
        return setup.contents;
    }

    @Override
    public LogFormats formats() {
        return setup.formats;
    }

    @Override
    public List<LogUser> users() {
        return setup.users;
    }

    @Override
    public Log.View view() {
        return setup.log.segments().view();
    }

    @Override
    public Copies copies(Consumer<Copies.Result> done) {
        return new Copies(setup.log, setup.owner, done);
    }

    @Override
    public Map<Integer, SegmentSummary> summaries() {
        return summaries;
    }

    @Override
    public boolean stopped() {
        return stopped;
    }

    @Override
    public int slicesAtOnce() {
        return 1 + (int) ((MOST_SLICES - 1) * (urgency - 1) / (CompactionBounds.MAX_URGENCY - 1));
    }

    @Override
    public long pauseNanos(int bytes) {
        return (long) (bytes * TimeUnit.SECONDS.toNanos(1) / (urgency * setup.bounds.bytesPerSecond()));
    }

    @Override
    public void kept(Location at) {
        kept.merge(at.segment(), (long) at.bytes(), Long::sum);
    }

    @Override
    public void rewritten(long bytes) {
        rewrittenBytes += bytes;
    }
}
