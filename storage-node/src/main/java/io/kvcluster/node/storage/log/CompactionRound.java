package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogEntry.Head;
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
 * <li>When no user references the segment, {@link Ties#end} reports that it can be removed.
 * </ol>
 *
 * <p>Any error aborts the round and leaves the segment in place. Entries that were already relocated stay live at their
 * new location.
 */
final class CompactionRound {
    private static final int SLICE_BYTES = 256 << 10;
    private static final int KEPT_PER_SLICE = 256;
    private static final String CLOSING = "the store is closing";
    private static final String ONE_TASK = "a compaction round must have only one worker task at a time";

    /** The compactor's services and callbacks for a round. */
    interface Ties {
        Worker worker();

        Loop loop();

        SegmentContents contents();

        LogFormats formats();

        List<LogUser> users();

        Log.View view();

        /** Starts a relocation that is owned by the log loop. */
        Copies copies(Consumer<Copies.Result> done);

        /** Reports live bytes by segment, or empty if any user cannot count them now. */
        void liveBytes(Consumer<Optional<Map<Integer, Long>>> answer);

        /** Returns the cache of segment summaries. The round adds the summaries that it builds. */
        Map<Integer, SegmentSummary> summaries();

        /** Returns true if the round must abort. */
        boolean stopped();

        /** Returns the maximum number of slices in flight. */
        int slicesAtOnce();

        /** Returns the rate-limiting delay after reading the given number of bytes. */
        long pauseNanos(int bytes);

        /** Records that a dead entry was retained and is durable at this location. It now counts as live. */
        void kept(Location at);

        void rewritten(long bytes);

        /**
         * Finishes the round.
         *
         * @param why the reason for an abort, or null if the segment can be removed
         */
        void end(@Nullable String why);
    }

    /** A part of the segment. The entries point into {@code bytes}. */
    private record Slice(ByteBuffer bytes, List<StoredEntry> entries) {}

    private record Part(Collection<? extends EntryType> types, SegmentRewrite rewrite) {}

    private final Ties ties;
    private final Sealed victim;
    private final LogFormat format;
    private final SegmentScan scan;
    private final List<Part> parts = new ArrayList<>();
    private final List<int[]> invalid = new ArrayList<>();
    private int open;
    private boolean reading;
    private boolean pausing;
    private boolean more = true;
    private @Nullable String why;

    CompactionRound(Ties ties, Sealed victim) throws IOException {
        this.ties = ties;
        this.victim = victim;
        this.format = ties.formats().of(victim.number());
        this.scan = SegmentScan.inSlices(victim.segment().file(), format, victim.end(), SLICE_BYTES);
        ties.users().forEach(user -> parts.add(new Part(user.types(), user.beginRewrite())));
    }

    Sealed victim() {
        return victim;
    }

    /** Returns the corrupt byte ranges of the segment. Complete once the round has finished. */
    List<int[]> invalid() {
        return invalid;
    }

    boolean isOutdated() {
        return parts.stream().anyMatch(part -> part.rewrite.isOutdated());
    }

    // --- step 1: relocate live entries ---

    void begin() {
        advance();
    }

    /** Reads more slices, moves on to step 2 or aborts, depending on the current state. */
    private void advance() {
        if (why != null || ties.stopped()) {
            if (open == 0 && !reading && !pausing) {
                ties.end(why == null ? CLOSING : why);
            }
        } else if (more) {
            if (!reading && !pausing && open < ties.slicesAtOnce()) {
                readSlices(ties.slicesAtOnce() - open);
            }
        } else if (open == 0 && !pausing) {
            survivors();
        }
    }

    private void readSlices(int count) {
        reading = true;
        boolean accepted = ties.worker().offer(() -> {
            List<Slice> slices = new ArrayList<>();
            try {
                boolean moreFollows = true;
                while (moreFollows && slices.size() < count) {
                    List<StoredEntry> entries = new ArrayList<>();
                    moreFollows = scan.next(SLICE_BYTES, new Collecting(format, entries, invalid));
                    slices.add(new Slice(scan.window(), entries));
                }
                boolean notAll = moreFollows;
                ties.loop().post(() -> sliced(slices, notAll));
            } catch (IOException failed) {
                ties.loop().post(() -> {
                    abort("failed to read the segment: " + failed);
                    sliced(slices, false);
                });
            }
        });
        Invariant.check(accepted, ONE_TASK);
    }

    /** Collects the users' entries. Control entries of a sealed segment are no longer needed. */
    private record Collecting(LogFormat format, List<StoredEntry> entries, List<int[]> ranges)
            implements SegmentScan.Visitor {
        @Override
        public void found(Head head, ByteBuffer buffer, int payloadAt) {
            StoredEntry entry = format.entry(head, buffer, payloadAt);
            if (!(entry.type() instanceof LogMark)) {
                entries.add(entry);
            }
        }

        @Override
        public void invalid(int from, int to) {
            ranges.add(new int[] {from, to});
        }
    }

    private void sliced(List<Slice> slices, boolean moreFollows) {
        reading = false;
        more = moreFollows;
        pausing = true;
        ties.loop().after(ties.pauseNanos(SLICE_BYTES * slices.size()), () -> {
            pausing = false;
            advance();
        });
        slices.forEach(this::rewrite);
    }

    private void rewrite(Slice slice) {
        open++;
        Copies copies = ties.copies(result -> {
            scan.free(slice.bytes);
            copied(result);
            open--;
            advance();
        });
        for (Part part : parts) {
            List<StoredEntry> some = slice.entries.stream()
                    .filter(entry -> part.types.contains(entry.type()))
                    .toList();
            if (!some.isEmpty()) {
                part.rewrite.rewrite(some, copies);
            }
        }
        copies.end();
    }

    private void copied(Copies.Result result) {
        result.why().ifPresent(this::abort);
        ties.rewritten(result.bytes());
    }

    private void abort(String reason) {
        why = why == null ? reason : why;
    }

    // --- step 2: retain dead entries that shadow others ---

    private void survivors() {
        if (parts.stream().noneMatch(part -> part.rewrite.isUndecided())) {
            check();
            return;
        }
        Log.View view = ties.view();
        List<Sealed> others = new ArrayList<>(view.sealed());
        others.removeIf(other -> other.number() == victim.number());
        summarize(others.iterator(), view.active(), new ArrayList<>());
    }

    private void summarize(Iterator<Sealed> rest, Sealed active, List<SegmentSummary> others) {
        while (rest.hasNext()) {
            Sealed next = rest.next();
            SegmentSummary known = ties.summaries().get(next.number());
            if (known == null) {
                onWorker(() -> {
                    SegmentSummary made = summary(next);
                    return () -> {
                        ties.summaries().put(next.number(), made);
                        others.add(made);
                        summarize(rest, active, others);
                    };
                });
                return;
            }
            others.add(known);
        }
        onWorker(() -> {
            others.add(summary(active));
            List<Integer> offsets = new ArrayList<>();
            parts.forEach(part -> offsets.addAll(part.rewrite.survivors(List.copyOf(others))));
            return () -> keep(offsets.iterator());
        });
    }

    private SegmentSummary summary(Sealed segment) throws IOException {
        long entries = segment.lastLsn() == Sealed.UNKNOWN
                ? segment.end() / LogFormat.HEADER
                : segment.lastLsn() - segment.segment().firstLsn() + 1;
        SegmentSummary summary = new SegmentSummary(entries);
        ties.contents().visit(segment, summary);
        return summary;
    }

    private void keep(Iterator<Integer> offsets) {
        if (!offsets.hasNext()) {
            check();
            return;
        }
        onWorker(() -> {
            List<StoredEntry> some = new ArrayList<>();
            while (offsets.hasNext() && some.size() < KEPT_PER_SLICE) {
                some.add(read(offsets.next()));
            }
            return () -> {
                Copies copies = ties.copies(result -> {
                    copied(result);
                    goOn(() -> keep(offsets));
                });
                some.forEach(entry -> copies.add(entry, ties::kept));
                copies.end();
            };
        });
    }

    private StoredEntry read(int offset) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(LogFormat.HEADER);
        victim.segment().file().read(head, offset);
        int length = head.hasRemaining() ? -1 : format.claimedLength(head, 0);
        if (length < 0 || length > victim.end() - offset) {
            throw changed();
        }
        ByteBuffer whole = ByteBuffer.allocate(length);
        victim.segment().file().read(whole, offset);
        Head found = format.read(whole, 0, offset, length);
        if (found == null) {
            throw changed();
        }
        return format.entry(found, whole, LogFormat.HEADER);
    }

    private IOException changed() {
        return new IOException("an entry of segment " + victim.number() + " changed during compaction");
    }

    // --- step 3: verify ---

    /** Finishes the round, successfully only if no user still references the segment. */
    private void check() {
        ties.liveBytes(answer -> goOn(() -> {
            if (answer.isEmpty()) {
                ties.end("an index is being rebuilt");
            } else if (answer.get().getOrDefault(victim.number(), 0L) > 0) {
                ties.end("the segment holds live records that cannot be read");
            } else {
                ties.end(null);
            }
        }));
    }

    // --- worker tasks ---

    private interface Work {
        /** Runs on the worker and may block. Returns the continuation for the log loop. */
        Runnable run() throws IOException;
    }

    private void onWorker(Work work) {
        if (ties.stopped()) {
            ties.end(CLOSING);
            return;
        }
        boolean accepted = ties.worker().offer(() -> {
            try {
                Runnable next = work.run();
                ties.loop().post(() -> goOn(next));
            } catch (IOException failed) {
                ties.loop().post(() -> ties.end("failed to read the log: " + failed));
            }
        });
        Invariant.check(accepted, ONE_TASK);
    }

    private void goOn(Runnable next) {
        if (why != null || ties.stopped()) {
            ties.end(why == null ? CLOSING : why);
        } else {
            next.run();
        }
    }
}
