package io.kvcluster.node.storage.hints;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.storage.log.LogEntry.Header;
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
 * Implements {@link HintLog} on the store's log. The log loop owns the {@link HintIndex}, and reader threads read the
 * hints. At startup the log is scanned in the background; new hints are accepted during the scan.
 */
public final class LogBackedHints implements HintLog, LogUser {
    private static final Logger log = LoggerFactory.getLogger(LogBackedHints.class);
    private static final int MAX_PAGE = 10_000;
    private static final long INDEX_BYTES_PER_HINT = 150;

    private final HintBounds bounds;
    private final Log storeLog;
    private final Loop loop;
    private final Worker readers;
    private final MemoryAccount memory;
    private final MemoryLease indexMemory;

    // Owned by the log loop.
    private final HintIndex index = new HintIndex();
    private boolean recovered;

    private volatile Report report = new Report(false, Map.of());

    public LogBackedHints(HintBounds bounds, Log storeLog, Worker readers, MemoryAccount memory) {
        this.memory = memory;
        this.indexMemory = memory.newLease();
        this.bounds = bounds;
        this.storeLog = storeLog;
        this.loop = storeLog.loop();
        this.readers = readers;
    }

    // --- recovery ---

    /**
     * Starts the scan for existing hints. Call on the log loop.
     *
     * @param log a snapshot of the log; {@link #append} tracks later hints
     */
    public void recover(Log.View log) {
        HintIndex found = new HintIndex();
        storeLog.recover(log, found, () -> {
            index.add(found);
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
    public void liveBytes(Consumer<Optional<Map<Integer, Long>>> response) {
        response.accept(recovered ? Optional.of(index.liveBytes()) : Optional.empty());
    }

    @Override
    public SegmentRewrite beginRewrite() {
        return new HintRewrite(index);
    }

    // --- hint operations ---

    @Override
    public void append(
            long target, int partition, Key key, byte[] record, long hlc, Loop caller, Consumer<AppendResult> done) {
        MemoryLease queued = memory.newLease();
        if (!queued.tryAdd(INDEX_BYTES_PER_HINT + key.bytes().length + record.length)) {
            caller.post(() -> done.accept(new AppendResult.Full("the memory for hints is in use")));
            return;
        }
        byte[] payload = HintPayload.encodeHint(target, key.bytes(), record);
        loop.post(() -> appendNow(target, partition, payload, hlc, result -> {
            queued.close();
            caller.post(() -> done.accept(result));
        }));
    }

    private void appendNow(long target, int partition, byte[] payload, long hlc, Consumer<AppendResult> done) {
        int size = LogEntry.sizeInLog(payload.length);
        Optional<String> bound = index.reserve(target, size, bounds);
        if (bound.isPresent()) {
            done.accept(new AppendResult.Full(bound.get()));
            return;
        }
        LogEntry.Callback callback = new LogEntry.Callback() {
            @Override
            public void onDurable(Header head) {
                index.addDurable(target, head.lsn(), new HintIndex.StoredHint(partition, hlc, head.at()));
                publish();
                done.accept(new AppendResult.Stored(head.lsn()));
            }

            @Override
            public void onRefused(LogEntry.Refusal why) {
                index.release(target, size);
                done.accept(new AppendResult.Refused(why));
            }
        };
        storeLog.append(LogEntry.of(HintType.HINT, storeLog.logLoopOwner(), partition, hlc, payload, callback))
                .ifPresent(callback::onRefused);
    }

    @Override
    public void acknowledge(long target, long upTo, Loop caller, Runnable durable) {
        loop.post(() -> acknowledgeNow(target, upTo, () -> caller.post(durable)));
    }

    @Override
    public void discardAll(long target, Loop caller, Runnable durable) {
        acknowledge(target, Long.MAX_VALUE, caller, durable);
    }

    private void acknowledgeNow(long target, long upTo, Runnable durable) {
        if (recovered && index.isAcknowledged(target, upTo)) {
            durable.run();
            return;
        }
        byte[] payload = HintPayload.encodeTargetAndNumber(target, upTo);
        LogEntry.Callback callback = new LogEntry.Callback() {
            @Override
            public void onDurable(Header head) {
                index.acknowledge(target, upTo, head.lsn());
                publish();
                durable.run();
            }

            @Override
            public void onRefused(LogEntry.Refusal why) {
                log.debug("The log rejected a hint acknowledgement: {}", why);
            }
        };
        storeLog.append(LogEntry.of(HintType.HINT_DONE, storeLog.logLoopOwner(), 0, 0, payload, callback))
                .ifPresent(callback::onRefused);
    }

    @Override
    public void page(long target, long after, int maxHints, Loop caller, Consumer<PageResult> done) {
        if (maxHints < 1 || maxHints > MAX_PAGE) {
            throw new IllegalArgumentException(
                    "maxHints " + maxHints + " is invalid: must be between 1 and " + MAX_PAGE);
        }
        loop.post(() -> pageNow(target, after, maxHints, result -> caller.post(() -> done.accept(result))));
    }

    private record HintToRead(long id, HintIndex.StoredHint hint) {}

    private void pageNow(long target, long after, int maxHints, Consumer<PageResult> done) {
        if (!recovered) {
            done.accept(new PageResult.Unavailable("hints are still being recovered from the log"));
            return;
        }
        List<HintToRead> wanted = new ArrayList<>();
        Iterator<Map.Entry<Long, HintIndex.StoredHint>> rest =
                index.after(target, after).entrySet().iterator();
        int bytes = 0;
        while (rest.hasNext() && wanted.size() < maxHints && bytes < HintBounds.PAGE_BYTES) {
            Map.Entry<Long, HintIndex.StoredHint> next = rest.next();
            wanted.add(new HintToRead(next.getKey(), next.getValue()));
            bytes += next.getValue().bytes();
        }
        boolean last = !rest.hasNext();
        if (wanted.isEmpty()) {
            done.accept(new Page(List.of(), after, Set.of(), true));
        } else if (!readers.offer(() -> done.accept(readPage(target, wanted, last)))) {
            done.accept(new PageResult.Unavailable("the disk read queue is full"));
        }
    }

    /** Runs on a reader thread. */
    private PageResult readPage(long target, List<HintToRead> wanted, boolean last) {
        List<Hint> hints = new ArrayList<>();
        Set<Integer> lost = new TreeSet<>();
        for (HintToRead each : wanted) {
            HintIndex.StoredHint kept = each.hint;
            switch (storeLog.reader().read(kept.at())) {
                case StoredEntry entry
                when isHint(entry, target, kept) ->
                    hints.add(new Hint(
                            each.id, kept.partition(), HintPayload.key(entry), HintPayload.record(entry), kept.hlc()));
                case StoredEntry _ -> recordLost(kept, "found an unexpected entry at " + kept.at(), lost);
                case LogReader.Corrupt(String why) -> recordLost(kept, why, lost);
                case LogReader.Gone() -> {
                    return new PageResult.Unavailable("compaction moved the hints");
                }
            }
        }
        return new Page(hints, wanted.getLast().id, lost, last);
    }

    private static boolean isHint(StoredEntry entry, long target, HintIndex.StoredHint kept) {
        return entry.type() == HintType.HINT
                && entry.partition() == kept.partition()
                && HintPayload.isWellFormed(entry)
                && HintPayload.target(entry) == target;
    }

    private static void recordLost(HintIndex.StoredHint hint, String why, Set<Integer> lost) {
        log.error("Skipping a corrupt hint: {}", why);
        lost.add(hint.partition());
    }

    @Override
    public Report report() {
        return report;
    }

    private void publish() {
        report = index.report(recovered);
        indexMemory.resize(INDEX_BYTES_PER_HINT * report.hints());
    }
}
