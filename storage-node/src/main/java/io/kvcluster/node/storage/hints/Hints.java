package io.kvcluster.node.storage.hints;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.storage.log.LogEntry.Head;
import io.kvcluster.node.storage.log.LogReader;
import io.kvcluster.node.storage.log.LogUser;
import io.kvcluster.node.storage.log.SegmentRewrite;
import io.kvcluster.node.storage.log.StoredEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link HintLog} on the store's log. The log loop owns the {@link HintBook}, and reader threads read the
 * hints. At startup the log is scanned in the background; new hints are accepted during the scan.
 */
public final class Hints implements HintLog, LogUser {
    private static final Logger log = LoggerFactory.getLogger(Hints.class);
    private static final int MAX_PAGE = 10_000;

    private final HintBounds bounds;
    private final Log entries;
    private final Loop loop;
    private final Worker readers;

    // Owned by the log loop.
    private final HintBook book = new HintBook();
    private boolean recovered;

    private volatile Report report = new Report(false, Map.of());

    public Hints(HintBounds bounds, Log entries, Worker readers) {
        this.bounds = bounds;
        this.entries = entries;
        this.loop = entries.loop();
        this.readers = readers;
    }

    // --- recovery ---

    /**
     * Starts the scan for existing hints. Call on the log loop.
     *
     * @param log a snapshot of the log; {@link #append} tracks later hints
     */
    public void recover(Log.View log) {
        HintBook found = new HintBook();
        entries.recover(log, found, () -> {
            book.add(found);
            recovered = true;
            publish();
        });
    }

    // --- compaction ---

    public static Collection<? extends EntryType> entryTypes() {
        return List.of(HintType.values());
    }

    @Override
    public Collection<? extends EntryType> types() {
        return entryTypes();
    }

    @Override
    public void liveBytes(Consumer<Optional<Map<Integer, Long>>> answer) {
        answer.accept(recovered ? Optional.of(book.liveBytes()) : Optional.empty());
    }

    @Override
    public SegmentRewrite beginRewrite() {
        return new HintRewrite(book);
    }

    // --- hint operations ---

    @Override
    public void append(
            long target, int partition, Key key, byte[] record, long hlc, Loop caller, Consumer<AppendResult> done) {
        byte[] payload = HintPayload.hint(target, key.bytes(), record);
        loop.post(() -> appendNow(target, partition, payload, hlc, result -> caller.post(() -> done.accept(result))));
    }

    private void appendNow(long target, int partition, byte[] payload, long hlc, Consumer<AppendResult> done) {
        int size = LogEntry.bytes(payload.length);
        Optional<String> bound = book.reserve(target, size, bounds);
        if (bound.isPresent()) {
            done.accept(new AppendResult.Full(bound.get()));
            return;
        }
        LogEntry.End end = new LogEntry.End() {
            @Override
            public void durable(Head head) {
                book.written(target, head.lsn(), new HintBook.Kept(partition, hlc, head.at()));
                publish();
                done.accept(new AppendResult.Kept(head.lsn()));
            }

            @Override
            public void refused(LogEntry.Refusal why) {
                book.release(target, size);
                done.accept(new AppendResult.Refused(why));
            }
        };
        entries.append(LogEntry.of(HintType.HINT, entries.owner(), partition, hlc, payload, end))
                .ifPresent(end::refused);
    }

    @Override
    public void done(long target, long upTo, Loop caller, Runnable durable) {
        loop.post(() -> doneNow(target, upTo, () -> caller.post(durable)));
    }

    @Override
    public void drop(long target, Loop caller, Runnable durable) {
        done(target, Long.MAX_VALUE, caller, durable);
    }

    private void doneNow(long target, long upTo, Runnable durable) {
        if (recovered && book.isDone(target, upTo)) {
            durable.run();
            return;
        }
        byte[] payload = HintPayload.numbers(target, upTo);
        LogEntry.End end = new LogEntry.End() {
            @Override
            public void durable(Head head) {
                book.hintDone(target, upTo, head.lsn());
                publish();
                durable.run();
            }

            @Override
            public void refused(LogEntry.Refusal why) {
                log.debug("The log rejected a hint acknowledgement: {}", why);
            }
        };
        entries.append(LogEntry.of(HintType.HINT_DONE, entries.owner(), 0, 0, payload, end))
                .ifPresent(end::refused);
    }

    @Override
    public void page(long target, long after, int maxHints, Loop caller, Consumer<PageResult> done) {
        if (maxHints < 1 || maxHints > MAX_PAGE) {
            throw new IllegalArgumentException(
                    "maxHints " + maxHints + " is invalid: must be between 1 and " + MAX_PAGE);
        }
        loop.post(() -> pageNow(target, after, maxHints, result -> caller.post(() -> done.accept(result))));
    }

    private record Wanted(long id, HintBook.Kept hint) {}

    private void pageNow(long target, long after, int maxHints, Consumer<PageResult> done) {
        if (!recovered) {
            done.accept(new PageResult.CannotSay("hints are still being recovered from the log"));
            return;
        }
        List<Wanted> wanted = new ArrayList<>();
        Iterator<Map.Entry<Long, HintBook.Kept>> rest =
                book.after(target, after).entrySet().iterator();
        int bytes = 0;
        while (rest.hasNext() && wanted.size() < maxHints && bytes < HintBounds.PAGE_BYTES) {
            Map.Entry<Long, HintBook.Kept> next = rest.next();
            wanted.add(new Wanted(next.getKey(), next.getValue()));
            bytes += next.getValue().bytes();
        }
        boolean last = !rest.hasNext();
        if (wanted.isEmpty()) {
            done.accept(new Page(List.of(), after, Set.of(), true));
        } else if (!readers.offer(() -> done.accept(readPage(target, wanted, last)))) {
            done.accept(new PageResult.CannotSay("the disk read queue is full"));
        }
    }

    /** Runs on a reader thread. */
    private PageResult readPage(long target, List<Wanted> wanted, boolean last) {
        List<Hint> hints = new ArrayList<>();
        Set<Integer> lost = new TreeSet<>();
        for (Wanted each : wanted) {
            HintBook.Kept kept = each.hint;
            switch (entries.reader().read(kept.at())) {
                case StoredEntry entry
                when isHint(entry, target, kept) ->
                    hints.add(new Hint(
                            each.id, kept.partition(), HintPayload.key(entry), HintPayload.record(entry), kept.hlc()));
                case StoredEntry _ -> lose(kept, "found an unexpected entry at " + kept.at(), lost);
                case LogReader.Corrupt(String why) -> lose(kept, why, lost);
                case LogReader.Gone() -> {
                    return new PageResult.CannotSay("compaction moved the hints");
                }
            }
        }
        return new Page(hints, wanted.getLast().id, lost, last);
    }

    private static boolean isHint(StoredEntry entry, long target, HintBook.Kept kept) {
        return entry.type() == HintType.HINT
                && entry.partition() == kept.partition()
                && HintPayload.isWhole(entry)
                && HintPayload.target(entry) == target;
    }

    private static void lose(HintBook.Kept hint, String why, Set<Integer> lost) {
        log.error("Skipping a corrupt hint: {}", why);
        lost.add(hint.partition());
    }

    @Override
    public Report report() {
        return report;
    }

    private void publish() {
        report = book.report(recovered);
    }
}
