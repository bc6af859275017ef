package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.storage.log.Location;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log-structured merge tree of keys and log locations (ADR 40). A lookup returns the first match in the active
 * memtable, the frozen memtables, the memtable that was flushed last and the runs, each from newest to oldest.
 */
final class RunIndex implements Index {
    /** Bounds the part of the log that recovery replays. */
    static final long MAX_MEMTABLE_BYTES = 32L << 20;

    private static final Logger log = LoggerFactory.getLogger(RunIndex.class);
    private static final int MAX_RUNS = 24;
    private static final int MAX_MERGES = 3;
    private static final long MERGE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FLUSH_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MERGE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** @param snapshots wait for this memtable and all older ones to be flushed */
    private record Frozen(Memtable table, List<Consumer<Optional<RunSet>>> snapshots) {}

    private final Host host;
    private final long memtableBytes;
    private final long heapBytes;
    private final RunJobs jobs;

    // All newest first.
    private final List<Frozen> frozen = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();

    private final Set<Run> merging = new HashSet<>();
    private Memtable active = new Memtable();
    /** Keeps the frequently used keys in memory across a checkpoint, until it is reused as the active memtable. */
    private @Nullable Memtable lastFlushed;

    private long frozenBytes;
    private int merges;
    private boolean started;
    private boolean checkpointRequested;
    private boolean flushFailing;
    private boolean mergesPaused;

    /** Whether all runs are being merged because the disk is low on space. */
    private boolean reclaiming;

    RunIndex(Host host, RunSet initial, long memtableBytes, long heapBytes) {
        this.host = host;
        this.memtableBytes = memtableBytes;
        this.heapBytes = heapBytes;
        this.jobs = new RunJobs(host);
        runs.addAll(initial.runs());
        runs.forEach(Run::retain);
    }

    @Override
    public @Nullable IndexEntry get(int partition, Key key) {
        byte[] rowKey = Row.key(partition, key.bytes());
        long hash = Row.hash(rowKey);
        byte[] value = active.get(rowKey, hash);
        if (value == null) {
            value = findOlder(rowKey, hash);
            // While a flush is pending, half of the memtable is left for changes.
            if (value.length > 0 && (frozen.isEmpty() || active.bytes() < memtableBytes / 2)) {
                active.cache(rowKey, hash, value);
                checkSize();
            }
        }
        return value.length == 0 ? null : IndexEntry.decode(value);
    }

    private byte[] findOlder(byte[] key, long hash) {
        for (Frozen each : frozen) {
            byte[] value = each.table.get(key, hash);
            if (value != null) {
                return value;
            }
        }
        byte[] flushed = lastFlushed == null ? null : lastFlushed.get(key, hash);
        if (flushed != null) {
            return flushed;
        }
        try {
            for (Run run : runs) {
                byte[] value = run.get(key, hash);
                if (value != null) {
                    return value;
                }
            }
            return Row.REMOVED;
        } catch (AssertionError | InternalError fault) {
            throw damaged(fault);
        }
    }

    /** A damaged file can fail an assertion in MapDB, and an I/O error in mapped memory is an InternalError. */
    private static IllegalStateException damaged(Error fault) {
        return new IllegalStateException("an index file is damaged or unreadable", fault);
    }

    @Override
    public @Nullable Location put(int partition, Key key, IndexEntry entry) {
        byte[] rowKey = Row.key(partition, key.bytes());
        long hash = Row.hash(rowKey);
        byte[] recent = active.get(rowKey, hash);
        byte[] before = recent == null ? findOlder(rowKey, hash) : recent;
        active.put(rowKey, hash, entry.encode());
        checkSize();
        return before.length == 0 ? null : IndexEntry.decodeLocation(before);
    }

    @Override
    public void insert(int partition, Key key, IndexEntry entry) {
        write(Row.key(partition, key.bytes()), entry.encode());
    }

    @Override
    public void remove(int partition, Key key) {
        write(Row.key(partition, key.bytes()), Row.REMOVED);
    }

    private void write(byte[] key, byte[] value) {
        active.put(key, Row.hash(key), value);
        checkSize();
    }

    @Override
    public List<IndexRow> page(int partition, KeyRange range, Optional<Key> after, int limit) {
        byte[] from = Row.key(partition, range.firstAfter(after));
        byte[] prefix = RowPrefixes.longest(Row.key(partition, range.prefix()));
        try {
            List<Iterator<Row>> sources = new ArrayList<>();
            sources.add(active.changesFrom(from));
            frozen.forEach(each -> sources.add(each.table.changesFrom(from)));
            runs.forEach(run -> sources.add(run.from(from, prefix)));
            List<IndexRow> page = new ArrayList<>();
            for (Iterator<Row> rows = new MergedRows(sources); page.size() < limit && rows.hasNext(); ) {
                Row row = rows.next();
                if (!row.isIn(partition, range)) {
                    break;
                }
                if (!row.isRemoval()) {
                    page.add(row.decode());
                }
            }
            return page;
        } catch (AssertionError | InternalError fault) {
            throw damaged(fault);
        }
    }

    @Override
    public boolean isFull() {
        return (!frozen.isEmpty() && frozenBytes + active.bytes() >= heapBytes)
                || runs.size() >= MAX_RUNS
                // Further flushes would take the space that the merge needs.
                || (reclaiming && runs.size() - merging.size() >= 2);
    }

    @Override
    public long reserveBytes() {
        return mergedBytes() + frozenBytes + (active.hasChanges() ? active.bytes() : 0);
    }

    @Override
    public IndexReport report() {
        long allocated =
                active.allocatedBytes() + frozenBytes + (lastFlushed == null ? 0 : lastFlushed.allocatedBytes());
        return new IndexReport(fileBytes(), runs.size(), isFull(), allocated);
    }

    private long fileBytes() {
        return runs.stream().mapToLong(run -> run.file().length()).sum();
    }

    /** Estimates the size of the run that would replace all runs. */
    private long mergedBytes() {
        long entries = runs.stream()
                .map(Run::size)
                .mapToLong(size -> size.rows() - size.removals())
                .sum();
        return (long) (fileBytes() * Math.min(1, (double) host.keys() / Math.max(1, entries)));
    }

    @Override
    public void start() {
        started = true;
        checkMergesPeriodically();
    }

    @Override
    public void snapshot(Consumer<Optional<RunSet>> done) {
        if (flushFailing) {
            done.accept(Optional.empty());
            return;
        }
        if (active.hasChanges()) {
            freeze();
        }
        if (frozen.isEmpty()) {
            done.accept(Optional.of(new RunSet(runs)));
        } else {
            frozen.getFirst().snapshots.add(done);
        }
    }

    @Override
    public void close() {
        jobs.close();
        failSnapshots();
        runs.forEach(Run::release);
        runs.clear();
    }

    // --- flushes ---

    private void checkSize() {
        if (active.bytes() < memtableBytes) {
            return;
        }
        if (!active.hasChanges()) {
            active.clear();
        } else if (!started) {
            flushBlocking();
        } else if (active.bytes() >= memtableBytes + memtableBytes / 4 && !flushFailing) {
            freeze();
        } else if (!checkpointRequested) {
            checkpointRequested = true;
            host.onCheckpointDue();
        }
    }

    private RunWriter writerOf(Memtable table) {
        Iterator<Row> rows = table.allChanges();
        return new RunWriter(host.directory(), () -> rows, runs.isEmpty());
    }

    private void flushBlocking() {
        RunWriter writer = writerOf(active);
        try {
            boolean more = true;
            while (more) {
                more = writer.step();
            }
        } catch (IOException failed) {
            writer.abort();
            throw new UncheckedIOException(failed);
        }
        writer.result().ifPresent(runs::addFirst);
        lastFlushed = null;
        active.clear();
    }

    private void freeze() {
        frozen.addFirst(new Frozen(active, new ArrayList<>()));
        frozenBytes += active.bytes();
        active = lastFlushed == null ? new Memtable() : lastFlushed;
        active.clear();
        lastFlushed = null;
        checkpointRequested = false;
        if (frozen.size() == 1) {
            flushOldest();
        }
    }

    private void flushOldest() {
        jobs.start(new RunJobs.Job(
                writerOf(frozen.getLast().table), RunSet.EMPTY, () -> false, this::onFlushed, this::onFlushFailed));
    }

    private void onFlushed(Optional<Run> run) {
        flushFailing = false;
        run.ifPresent(runs::addFirst);
        Frozen flushed = frozen.removeLast();
        frozenBytes -= flushed.table.bytes();
        lastFlushed = flushed.table;
        flushed.snapshots.forEach(snapshot -> snapshot.accept(Optional.of(new RunSet(runs))));
        if (!frozen.isEmpty()) {
            flushOldest();
        }
        mergeIfDue();
    }

    private void onFlushFailed(IOException error) {
        if (!flushFailing) {
            log.warn("Failed to write an index file; retrying every second: {}", error.toString());
        }
        flushFailing = true;
        failSnapshots();
        jobs.schedule(FLUSH_RETRY_NANOS, this::flushOldest);
    }

    private void failSnapshots() {
        for (Frozen each : frozen) {
            each.snapshots.forEach(snapshot -> snapshot.accept(Optional.empty()));
            each.snapshots.clear();
        }
    }

    // --- merges ---

    /** The free space changes without a flush. */
    private void checkMergesPeriodically() {
        mergeIfDue();
        jobs.schedule(MERGE_CHECK_NANOS, this::checkMergesPeriodically);
    }

    /** On a full disk, deletes and compaction add rows, and only a merge of all runs returns the space of the old ones. */
    private boolean shouldReclaim() {
        return merges == 0
                && runs.size() > 1
                && host.isLowOnSpace()
                && fileBytes() - mergedBytes() >= Math.min(fileBytes() / 8, memtableBytes)
                && mergedBytes() <= host.freeBytes(true);
    }

    private void mergeIfDue() {
        if (merges == MAX_MERGES || mergesPaused || reclaiming) {
            return;
        }
        reclaiming = shouldReclaim();
        List<MergePolicy.Size> idle = runs.stream()
                .takeWhile(run -> !merging.contains(run))
                .map(Run::size)
                .toList();
        long promised = merging.stream().mapToLong(run -> run.file().length()).sum();
        int count = reclaiming
                ? runs.size()
                : MergePolicy.select(
                        idle,
                        idle.size() == runs.size(),
                        host.freeBytes(runs.size() >= MergePolicy.MANY_RUNS) - promised);
        if (count == 0) {

            return;
        }
        RunSet inputs = new RunSet(runs.subList(0, count));
        merges++;
        merging.addAll(inputs.runs());
        RunWriter writer = new RunWriter(
                host.directory(),
                () -> new MergedRows(
                        inputs.runs().stream().map(Run::verifiedRows).toList()),
                count == runs.size());
        jobs.start(new RunJobs.Job(
                writer,
                inputs,
                () -> runs.size() < MergePolicy.MANY_RUNS && !host.isLowOnSpace(),
                output -> onMerged(inputs.runs(), output),
                error -> onMergeFailed(inputs.runs(), error)));
    }

    private void onMerged(List<Run> inputs, Optional<Run> output) {
        endMerge(inputs);
        int first = runs.indexOf(inputs.getFirst());
        List<Run> replaced = runs.subList(first, first + inputs.size());
        replaced.clear();
        output.ifPresent(replaced::add);
        inputs.forEach(Run::release);
        host.onRunsReplaced(
                inputs.stream().mapToLong(run -> run.file().length()).sum() >= 4 * memtableBytes);
        mergeIfDue();
    }

    private void onMergeFailed(List<Run> inputs, IOException error) {
        log.warn("Failed to merge index files; retrying: {}", error.toString());
        endMerge(inputs);
        mergesPaused = true;
        jobs.schedule(MERGE_RETRY_NANOS, () -> mergesPaused = false);
    }

    private void endMerge(List<Run> inputs) {
        merges--;
        reclaiming = false;
        inputs.forEach(merging::remove);
    }
}
