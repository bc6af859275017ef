package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.storage.log.LogEntry.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compacts one segment. The log loop owns the state, a worker reads the segment, and the log users decide which entries
 * are live.
 * <ol>
 * <li>Live entries are relocated, one slice of the segment at a time. Each user switches to the new location once it is
 * durable ({@link SegmentRewrite}).
 * <li>Dead entries are relocated if they still shadow an entry in another segment.
 * <li>When no user references the segment, {@link Host#finishRound} reports that it can be removed.
 * </ol>
 *
 * <p>Any error aborts the round and leaves the segment in place. Entries that were already relocated stay live at their
 * new location.
 */
final class CompactionRound {
    private static final int SLICE_BYTES = 256 << 10;
    private static final int RETAINED_PER_SLICE = 256;
    private static final String CLOSING = "the store is closing";
    private static final String ONE_TASK = "a compaction round must have only one worker task at a time";

    /** The compactor's services and callbacks for a round. */
    interface Host {
        Worker worker();

        Loop loop();

        MemoryAccount memory();

        SegmentContents contents();

        LogFormats formats();

        List<LogUser> users();

        Log.View view();

        /** Starts a relocation that is owned by the log loop. */
        Relocation newRelocation(Consumer<Relocation.Result> done);

        /** Reports live bytes by segment, or empty if any user cannot count them now. */
        void liveBytes(Consumer<Optional<Map<Integer, Long>>> answer);

        /** Returns the cache of segment summaries. The round adds the summaries that it builds. */
        Map<Integer, SegmentSummary> summaries();

        /** Returns true if the round must abort. */
        boolean isStopped();

        /** Returns the maximum number of slices in flight. */
        int maxSlicesInFlight();

        /** Returns the rate-limiting delay after reading entries. */
        long pauseNanos(int bytes, int entries);

        /** Records that a dead entry was retained and is durable at this location. It now counts as live. */
        void onRetained(Location at);

        void addRewrittenBytes(long bytes);

        /**
         * Finishes the round.
         *
         * @param abortReason the reason for an abort, or null if the segment can be removed
         */
        void finishRound(@Nullable String abortReason);
    }

    /** A part of the segment. The entries point into {@code bytes}. */
    private record Slice(ByteBuffer bytes, List<StoredEntry> entries) {}

    private record UserRewrite(Collection<? extends EntryType> types, SegmentRewrite rewrite) {}

    private final Host host;
    private final SealedSegment victim;
    private final LogFormat format;
    private final SegmentScan scan;
    private final List<UserRewrite> parts = new ArrayList<>();
    private final List<int[]> corruptRanges = new ArrayList<>();
    private int slicesInFlight;
    private boolean reading;
    private boolean pausing;
    private boolean hasMoreSlices = true;
    private @Nullable String abortReason;

    CompactionRound(Host host, SealedSegment victim) throws IOException {
        this.host = host;
        this.victim = victim;
        this.format = host.formats().of(victim.number());
        this.scan = SegmentScan.inSlices(victim.segment().file(), format, victim.end(), SLICE_BYTES);
        host.users().forEach(user -> parts.add(new UserRewrite(user.types(), user.beginRewrite())));
    }

    SealedSegment victim() {
        return victim;
    }

    /** Returns the corrupt byte ranges of the segment. Complete once the round has finished. */
    List<int[]> corruptRanges() {
        return corruptRanges;
    }

    boolean isOutdated() {
        return parts.stream().anyMatch(part -> part.rewrite.isOutdated());
    }

    // --- step 1: relocate live entries ---

    void start() {
        advance();
    }

    /** Reads more slices, moves on to step 2 or aborts, depending on the current state. */
    private void advance() {
        if (abortReason != null || host.isStopped()) {
            if (slicesInFlight == 0 && !reading && !pausing) {
                host.finishRound(abortReason == null ? CLOSING : abortReason);
            }
        } else if (hasMoreSlices) {
            if (!reading
                    && !pausing
                    && slicesInFlight < host.maxSlicesInFlight()
                    && (slicesInFlight == 0 || host.memory().hasRoom())) {
                readSlices(host.maxSlicesInFlight() - slicesInFlight);
            }
        } else if (slicesInFlight == 0 && !pausing) {
            selectRetained();
        }
    }

    private void readSlices(int count) {
        reading = true;
        boolean accepted = host.worker().offer(() -> {
            List<Slice> slices = new ArrayList<>();
            try {
                boolean moreFollows = true;
                while (moreFollows
                        && slices.size() < count
                        && (slices.isEmpty() || host.memory().hasRoom())) {
                    List<StoredEntry> entries = new ArrayList<>();
                    moreFollows = scan.next(SLICE_BYTES, new EntryCollector(format, entries, corruptRanges));
                    slices.add(new Slice(scan.window(), entries));
                    host.memory().charge(scan.window().capacity());
                }
                boolean notAll = moreFollows;
                host.loop().post(() -> onSlicesRead(slices, notAll));
            } catch (IOException failed) {
                host.loop().post(() -> {
                    abort("failed to read the segment: " + failed);
                    onSlicesRead(slices, false);
                });
            }
        });
        Invariant.check(accepted, ONE_TASK);
    }

    /** Collects the users' entries. Control entries of a sealed segment are no longer needed. */
    private record EntryCollector(LogFormat format, List<StoredEntry> entries, List<int[]> ranges)
            implements SegmentScan.Visitor {
        @Override
        public void onEntry(Header head, ByteBuffer buffer, int payloadAt) {
            StoredEntry entry = format.decodeEntry(head, buffer, payloadAt);
            if (!(entry.type() instanceof ControlEntryType)) {
                entries.add(entry);
            }
        }

        @Override
        public void onCorruptRange(int from, int to) {
            ranges.add(new int[] {from, to});
        }
    }

    private void onSlicesRead(List<Slice> slices, boolean moreFollows) {
        reading = false;
        hasMoreSlices = moreFollows;
        pausing = true;
        int entries = slices.stream().mapToInt(slice -> slice.entries.size()).sum();
        host.loop().schedule(host.pauseNanos(SLICE_BYTES * slices.size(), entries), () -> {
            pausing = false;
            advance();
        });
        slices.forEach(this::rewrite);
    }

    private void rewrite(Slice slice) {
        slicesInFlight++;
        Relocation relocation = host.newRelocation(result -> {
            scan.releaseWindow(slice.bytes);
            host.memory().release(slice.bytes.capacity());
            onRelocated(result);
            slicesInFlight--;
            advance();
        });
        for (UserRewrite part : parts) {
            List<StoredEntry> batch = slice.entries.stream()
                    .filter(entry -> part.types.contains(entry.type()))
                    .toList();
            if (!batch.isEmpty()) {
                part.rewrite.rewrite(batch, relocation);
            }
        }
        relocation.finish();
    }

    private void onRelocated(Relocation.Result result) {
        result.failure().ifPresent(this::abort);
        host.addRewrittenBytes(result.bytes());
    }

    private void abort(String reason) {
        abortReason = abortReason == null ? reason : abortReason;
    }

    // --- step 2: retain dead entries that shadow others ---

    private void selectRetained() {
        if (parts.stream().noneMatch(part -> part.rewrite.hasRetentionCandidates())) {
            verifyAndFinish();
            return;
        }
        Log.View view = host.view();
        List<SealedSegment> others = new ArrayList<>(view.sealed());
        others.removeIf(other -> other.number() == victim.number());
        summarize(others.iterator(), view.active(), new ArrayList<>());
    }

    private void summarize(Iterator<SealedSegment> rest, SealedSegment active, List<SegmentSummary> others) {
        while (rest.hasNext()) {
            SealedSegment next = rest.next();
            SegmentSummary known = host.summaries().get(next.number());
            if (known == null) {
                runOnWorker(() -> {
                    SegmentSummary made = buildSummary(next);
                    return () -> {
                        host.summaries().put(next.number(), made);
                        others.add(made);
                        summarize(rest, active, others);
                    };
                });
                return;
            }
            others.add(known);
        }
        runOnWorker(() -> {
            others.add(buildSummary(active));
            List<Integer> offsets = new ArrayList<>();
            parts.forEach(part -> offsets.addAll(part.rewrite.offsetsToRetain(List.copyOf(others))));
            return () -> retain(offsets.iterator());
        });
    }

    private SegmentSummary buildSummary(SealedSegment segment) throws IOException {
        long entries = segment.lastLsn() == SealedSegment.UNKNOWN
                ? segment.end() / LogFormat.HEADER_BYTES
                : segment.lastLsn() - segment.segment().firstLsn() + 1;
        SegmentSummary summary = new SegmentSummary(entries);
        host.contents().visit(segment, summary);
        return summary;
    }

    private void retain(Iterator<Integer> offsets) {
        if (!offsets.hasNext()) {
            verifyAndFinish();
            return;
        }
        runOnWorker(() -> {
            List<StoredEntry> batch = new ArrayList<>();
            int bytes = 0;
            while (offsets.hasNext() && batch.size() < RETAINED_PER_SLICE && bytes < SLICE_BYTES) {
                StoredEntry entry = read(offsets.next());
                batch.add(entry.type().asRetained(entry));
                bytes += entry.at().length();
            }
            return () -> {
                Relocation relocation = host.newRelocation(result -> {
                    onRelocated(result);
                    continueUnlessAborted(() -> retain(offsets));
                });
                batch.forEach(entry -> relocation.add(entry, host::onRetained));
                relocation.finish();
            };
        });
    }

    private StoredEntry read(int offset) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(LogFormat.HEADER_BYTES);
        victim.segment().file().read(head, offset);
        int length = head.hasRemaining() ? -1 : format.claimedLength(head, 0);
        if (length < 0 || length > victim.end() - offset) {
            throw entryChangedError();
        }
        ByteBuffer whole = ByteBuffer.allocate(length);
        victim.segment().file().read(whole, offset);
        Header found = format.verifyHeader(whole, 0, offset, length);
        if (found == null) {
            throw entryChangedError();
        }
        return format.decodeEntry(found, whole, LogFormat.HEADER_BYTES);
    }

    private IOException entryChangedError() {
        return new IOException("an entry of segment " + victim.number() + " changed during compaction");
    }

    // --- step 3: verify ---

    /** Finishes the round, successfully only if no user still references the segment. */
    private void verifyAndFinish() {
        host.liveBytes(response -> continueUnlessAborted(() -> {
            if (response.isEmpty()) {
                host.finishRound("an index is being rebuilt");
            } else if (response.get().getOrDefault(victim.number(), 0L) > 0) {
                host.finishRound("the segment holds live records that cannot be read");
            } else {
                host.finishRound(null);
            }
        }));
    }

    // --- worker tasks ---

    private interface WorkerStep {
        /** Runs on the worker and may block. Returns the continuation for the log loop. */
        Runnable run() throws IOException;
    }

    private void runOnWorker(WorkerStep work) {
        if (host.isStopped()) {
            host.finishRound(CLOSING);
            return;
        }
        boolean accepted = host.worker().offer(() -> {
            try {
                Runnable next = work.run();
                host.loop().post(() -> continueUnlessAborted(next));
            } catch (IOException failed) {
                host.loop().post(() -> host.finishRound("failed to read the log: " + failed));
            }
        });
        Invariant.check(accepted, ONE_TASK);
    }

    private void continueUnlessAborted(Runnable next) {
        if (abortReason != null || host.isStopped()) {
            host.finishRound(abortReason == null ? CLOSING : abortReason);
        } else {
            next.run();
        }
    }
}
