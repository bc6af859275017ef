package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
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
 * <li>No index checkpoint depends on the segment ({@link LogUser#beforeDeletion}).
 * <li>{@link SegmentGaps} durably records the removal.
 * <li>The segment's files are deleted after the last reader has released them.
 * </ol>
 */
final class Compactor implements CompactionRound.Host {
    private static final Logger log = LoggerFactory.getLogger(Compactor.class);
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * Slices in flight at maximum urgency. Each slice waits in the queues of the core loops and the log, so the same
     * rate needs more slices under load. Their live bytes bound the compaction data that can be queued ahead of a
     * client's write.
     */
    private static final int MAX_SLICES_IN_FLIGHT = 32;

    private static final long RETRY_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long URGENT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The live-percentage threshold while work waits for space, and no segment offers more. */
    private static final int LAST_RESORT_LIVE_PERCENT = 99;

    /** The active segment is sealed early only if this part of it is dead. */
    private static final int EARLY_SEAL_DIVISOR = 8;

    /**
     * Dependencies of the compactor.
     *
     * @param files the worker that creates, indexes and deletes segment files
     * @param owner the owner index of the log loop; see {@link Log#logLoopOwner}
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
            List<LogUser> users,
            MemoryBudget memory) {}

    private final Setup setup;
    private final MemoryLease summaryMemory;
    private final Map<Integer, SegmentSummary> summaries = new HashMap<>();
    /** Bytes of dead entries that were retained because they shadow other entries, by segment. */
    private final Map<Integer, Long> retainedBytes = new HashMap<>();

    private final Map<Integer, Long> retryAtNanos = new HashMap<>();
    private final List<SealedSegment> pendingRemovals = new ArrayList<>();
    private SegmentGaps gaps;

    /** The part of {@link #gaps} that the users no longer depend on. */
    private SegmentGaps releasedGaps;

    private @Nullable CompactionRound round;
    /** The bytes that the current round has appended to the active segment. They count as live, or the round would raise its own urgency. */
    private long unsealedCopyBytes;

    private int lastSealed;
    /** Whether the disk has space for the log to grow until compaction is most urgent. */
    private boolean mayFallBehind;

    private double urgency = 1;
    private long urgentUntilNanos;

    /** The segments that were removed, and whose files may still exist. */
    private int undeleted;

    private boolean saving;
    private boolean stopped;
    private @Nullable Runnable onStopped;
    private long rounds;
    private long aborted;
    private long rewrittenBytes;
    private long freedBytes;
    private long sealedBytes;
    private long liveBytes;
    private volatile CompactionReport report = CompactionReport.NONE;

    Compactor(Setup setup, SegmentGaps gaps) {
        this.setup = setup;
        this.summaryMemory = setup.memory.account(MemoryUse.INDEX).newLease();
        this.gaps = gaps;
        this.releasedGaps = gaps;
        this.urgentUntilNanos = setup.clock.nanos();
    }

    CompactionReport report() {
        return report;
    }

    /** Starts the periodic check. This and the following methods run on the log loop. */
    void start() {
        setup.loop.schedule(CHECK_INTERVAL_NANOS, this::checkPeriodically);
    }

    /**
     * Stops compaction.
     *
     * @param callback runs when no compaction work that changes files is in progress
     */
    void stop(Runnable callback) {
        stopped = true;
        onStopped = callback;
        setup.log.cancelRelocations();
        notifyIfStopped();
    }

    private void notifyIfStopped() {
        Runnable then = onStopped;
        if (then != null && round == null && !saving) {
            onStopped = null;
            then.run();
        }
    }

    // --- segment selection ---

    /** See {@link Log#reclaimUrgently}. */
    void reclaimUrgently() {
        urgentUntilNanos = setup.clock.nanos() + URGENT_NANOS;
        if (round == null) {
            checkNow();
        }
    }

    private void checkPeriodically() {
        if (stopped) {
            return;
        }
        if (!pendingRemovals.isEmpty() && !saving) {
            saveRemovals();
        }
        // Must: no further garbage arises while deletes are refused, and the entries that wait need space too.
        if (setup.log.wasBlocked()) {
            urgentUntilNanos = setup.clock.nanos() + URGENT_NANOS;
        }
        checkNow();
        setup.loop.schedule(CHECK_INTERVAL_NANOS, this::checkPeriodically);
    }

    private void checkNow() {
        if (stopped) {
            return;
        }
        // List the sealed segments before querying the users, so that their counts cover every entry in these segments.
        List<SealedSegment> segments = view().sealed();
        liveBytes(callback -> callback.ifPresent(live -> selectSegment(segments, live)));
    }

    @Override
    public void liveBytes(Consumer<Optional<Map<Integer, Long>>> callback) {
        liveBytes(setup.users.iterator(), new TreeMap<>(), callback);
    }

    private void liveBytes(
            Iterator<LogUser> rest, Map<Integer, Long> sum, Consumer<Optional<Map<Integer, Long>>> callback) {
        if (!rest.hasNext()) {
            callback.accept(Optional.of(sum));
            return;
        }
        rest.next().liveBytes(live -> {
            if (live.isEmpty()) {
                callback.accept(live);
                return;
            }
            live.get().forEach((segment, bytes) -> sum.merge(segment, bytes, Long::sum));
            liveBytes(rest, sum, callback);
        });
    }

    private void selectSegment(List<SealedSegment> segments, Map<Integer, Long> referencedBytes) {
        sealedBytes = 0;
        liveBytes = 0;
        double least = 1;
        SealedSegment emptiest = null;
        long emptiestBytes = 0;
        for (SealedSegment segment : segments) {
            int number = segment.number();
            long live = referencedBytes.getOrDefault(number, 0L) + retainedBytes.getOrDefault(number, 0L);
            sealedBytes += segment.end();
            liveBytes += live;
            if (number > lastSealed) {
                lastSealed = number;
                unsealedCopyBytes = 0;
            }
            // The header cannot be reclaimed. If it counted, a small, fully live segment could be rewritten forever.
            double ratio = (double) live / Math.max(1, segment.end() - SegmentHeader.BYTES);
            if (ratio < least && setup.clock.nanos() >= retryAtNanos.getOrDefault(number, Long.MIN_VALUE)) {
                least = ratio;
                emptiest = segment;
                emptiestBytes = live;
            }
        }
        boolean shortOfSpace = setup.log.isLowOnSpace();
        reserveSpaceForRemovals();
        long rest = setup.bounds.effectiveMinLogBytes(setup.log.diskBytes());
        long neededBytes = Math.max(liveBytes + unsealedCopyBytes, rest);
        urgency = shortOfSpace ? CompactionBounds.MAX_URGENCY : CompactionBounds.urgency(sealedBytes, neededBytes);
        mayFallBehind =
                sealedBytes + setup.log.bytesAboveReserve() >= CompactionBounds.HIGH_AMPLIFICATION * neededBytes;
        publish();
        int limit = setup.bounds.liveThresholdPercent(shortOfSpace, sealedBytes <= rest, urgency);
        if (round != null || stopped) {
            return;
        }
        if (100 * least >= limit && isSpaceAwaited()) {
            if (isWorthSealing(segments, referencedBytes)) {
                seal();
                return;
            }
            limit = LAST_RESORT_LIVE_PERCENT;
        }
        // A round that cannot finish would take the space of deletes, or that of recording an earlier round's removal.
        long keptBytes = undeleted > 0 ? setup.log.segments().length() : 0;
        boolean fits = emptiestBytes + keptBytes <= setup.log.relocationBytes();
        if (emptiest != null && 100 * least < limit && fits && view().sealed().contains(emptiest)) {
            startRound(emptiest);
        }
        updateLog();
    }

    private void seal() {
        setup.log.setCompacting(
                setup.log.relocationBytes() >= setup.log.segments().length());
        if (setup.log.sealEarly()) {
            checkNow();
        }
    }

    /** The deletion of a segment can depend on other entries, and returns a segment. */
    private void updateLog() {
        setup.log.setCompacting(round != null && undeleted == 0);
    }

    /** False while the space of a compacted segment is about to return. */
    private boolean isSpaceAwaited() {
        return setup.clock.nanos() - urgentUntilNanos < 0 && undeleted == 0;
    }

    /** The work that waits has left its garbage in the active segment, and cannot fill that. */
    private boolean isWorthSealing(List<SealedSegment> counted, Map<Integer, Long> referencedBytes) {
        Segments all = setup.log.segments();
        long dead = all.position() - referencedBytes.getOrDefault(all.activeNumber(), 0L);
        return counted.size() == view().sealed().size() && dead >= all.length() / EARLY_SEAL_DIVISOR;
    }

    private void startRound(SealedSegment segment) {
        try {
            CompactionRound next = new CompactionRound(this, segment);
            round = next;
            next.start();
        } catch (IOException failed) {
            postpone(segment, failed.toString());
        }
    }

    private void postpone(SealedSegment segment, String why) {
        aborted++;
        retryAtNanos.put(segment.number(), setup.clock.nanos() + RETRY_DELAY_NANOS);
        log.warn("Segment {} was not compacted: {}", segment.number(), why);
        publish();
    }

    private void publish() {
        report = new CompactionReport(rounds, aborted, rewrittenBytes, freedBytes, sealedBytes, liveBytes);
    }

    // --- segment removal ---

    @Override
    public void finishRound(@Nullable String abortReason) {
        CompactionRound ended = round;
        round = null;
        unsealedCopyBytes = 0;
        if (ended == null) {
            throw new IllegalStateException("no compaction round is in progress");
        }
        summaryMemory.resize(
                summaries.values().stream().mapToLong(SegmentSummary::heapBytes).sum());
        SealedSegment victim = ended.victim();
        if (abortReason != null) {
            if (!stopped) {
                postpone(victim, abortReason);
                if (!ended.corruptRanges().isEmpty()) {
                    setup.users.forEach(user -> user.onCorruptSegment(victim, ended.corruptRanges()));
                }
            }
        } else if (ended.isOutdated()) {
            aborted++; // the next round uses the rebuilt index
        } else {
            remove(victim);
        }
        updateLog();
        notifyIfStopped();
    }

    private void remove(SealedSegment victim) {
        gaps = setup.log.remove(victim, gaps);
        summaries.remove(victim.number());
        retainedBytes.remove(victim.number());
        retryAtNanos.remove(victim.number());
        rounds++;
        undeleted++;
        freedBytes += victim.end();
        publish();
        awaitUsers(setup.users.iterator(), victim, gaps);
        checkNow();
    }

    private void awaitUsers(Iterator<LogUser> rest, SealedSegment victim, SegmentGaps includingVictim) {
        if (rest.hasNext()) {
            rest.next().beforeDeletion(() -> awaitUsers(rest, victim, includingVictim));
        } else if (!stopped) {
            releasedGaps = includingVictim;
            pendingRemovals.add(victim);
            if (!saving) {
                saveRemovals();
            }
        }
    }

    /**
     * Persists the pending removals; the files are deleted once that is durable. Segments removed during a save go into
     * the next one. Each save includes all earlier removals, so that a segment never disappears while one that was
     * removed earlier is still part of the log.
     */
    private void saveRemovals() {
        SegmentGaps now = releasedGaps;
        List<SealedSegment> gone = List.copyOf(pendingRemovals);
        saving = setup.files.offer(() -> {
            boolean saved = writeGaps(now);
            setup.loop.post(() -> onRemovalsSaved(gone, saved));
        });
    }

    /** <b>Must</b>: a removal can be recorded even if index files and relocations take the last byte. No space would return otherwise. */
    private void reserveSpaceForRemovals() {
        if (setup.log.isLowOnSpace() && !stopped) {
            SegmentGaps now = gaps;
            var _ = setup.files.offer(() -> {
                try {
                    now.reserveSpace(setup.disk);
                } catch (IOException failed) {
                    log.debug("No space was set aside for the next removal; the next check tries again", failed);
                }
            });
        }
    }

    private boolean writeGaps(SegmentGaps now) {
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

    private void onRemovalsSaved(List<SealedSegment> gone, boolean saved) {
        if (!saved) {
            saving = false;
            notifyIfStopped();
            return;
        }
        pendingRemovals.removeAll(gone);
        for (SealedSegment segment : gone) {
            segment.segment().readers().retire(() -> {
                if (!setup.files.offer(() -> delete(segment.segment()))) {
                    log.warn(
                            "Segment {} was not deleted because the file worker rejected the task; it will be deleted at the next start",
                            segment.number());
                }
            });
        }
        // Queued after the deletions, so that the space check sees their effect and a graceful shutdown waits for them.
        boolean accepted = setup.files.offer(() -> setup.loop.post(() -> onFilesDeleted(gone.size())));
        if (!accepted) {
            onFilesDeleted(gone.size());
        }
    }

    private void onFilesDeleted(int segments) {
        undeleted -= segments;
        updateLog();
        saving = false;
        reserveSpaceForRemovals();
        setup.log.checkDiskSpace();
        if (setup.log.isLowOnSpace()) {
            setup.files.offer(() -> setup.loop.post(this::checkNow)); // It follows the space check.
        }
        if (!stopped && !pendingRemovals.isEmpty()) {
            saveRemovals();
        }
        notifyIfStopped();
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
    public Relocation newRelocation(Consumer<Relocation.Result> done) {
        return new Relocation(setup.log, setup.owner, done);
    }

    @Override
    public Map<Integer, SegmentSummary> summaries() {
        return summaries;
    }

    @Override
    public MemoryAccount memory() {
        return setup.memory.account(MemoryUse.COMPACTION);
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public int maxSlicesInFlight() {
        return 1 + (int) ((MAX_SLICES_IN_FLIGHT - 1) * (urgency - 1) / (CompactionBounds.MAX_URGENCY - 1));
    }

    @Override
    public long pauseNanos(int bytes, int entries) {
        return setup.bounds.pauseNanos(bytes, mayFallBehind ? entries : 0, urgency);
    }

    @Override
    public void onRetained(Location at) {
        retainedBytes.merge(at.segment(), (long) at.bytes(), Long::sum);
    }

    @Override
    public void addRewrittenBytes(long bytes) {
        rewrittenBytes += bytes;
        unsealedCopyBytes += bytes;
    }
}
