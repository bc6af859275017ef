package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.RecordStore.Scan;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.index.IndexReport;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.storage.log.LogEntry.Header;
import io.kvcluster.node.storage.log.Relocation;
import io.kvcluster.node.storage.log.SpacePriority;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records of the partitions that one core loop owns: their index, the record cache and the appends in flight.
 * Confined to that loop, except for {@link #report()} and {@link #postCompaction}.
 *
 * <p>A shard that loses its index requests a rebuild only after its last append in flight has completed, so that the
 * rebuild sees every acknowledged write.
 */
final class Shard {
    private static final long REBUILD_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Dependencies that the store provides. */
    record Dependencies(
            StoreConfig config,
            Clock clock,
            Log log,
            RecordReader reader,
            Worker readers,
            Consumer<Shard> rebuild,
            StoreListener listener,
            MemoryBudget memory) {}

    /**
     * Statistics of one shard, at most a second old.
     *
     * @param liveBytes live bytes by segment number
     */
    record Report(
            int available,
            long keys,
            long corruptReads,
            long indexRebuilds,
            long cacheHits,
            long cacheMisses,
            long blockingReads,
            IndexReport index,
            Map<Integer, Long> liveBytes) {
        private static final Report EMPTY = new Report(0, 0, 0, 0, 0, 0, 0, IndexReport.EMPTY, Map.of());

        Report {
            liveBytes = Map.copyOf(liveBytes);
        }
    }

    private final int number;
    private final Loop loop;
    private final Dependencies deps;
    private final Set<Integer> partitions = new TreeSet<>();
    private final ShardIndex index;
    private final ShardReads reads;
    private final MemoryLease indexMemory;
    private final PacedQueue compaction;
    private boolean closing;
    private boolean wakeupScheduled;
    private @Nullable Runnable onIdle;
    private int inFlight;
    private long reservedBytes;
    private volatile Report report = Report.EMPTY;

    Shard(int number, int shards, Loop loop, Dependencies deps) {
        this.number = number;
        this.loop = loop;
        this.deps = deps;
        for (int partition = number; partition < deps.config.partitions(); partition += shards) {
            partitions.add(partition);
        }
        this.index = new ShardIndex(this, deps, partitions);
        this.reads = new ShardReads(loop, deps, shards);
        this.indexMemory = deps.memory.account(MemoryUse.INDEX).newLease();
        this.compaction = new PacedQueue(loop, deps.clock);
    }

    int number() {
        return number;
    }

    Loop loop() {
        return loop;
    }

    Set<Integer> partitions() {
        return partitions;
    }

    ShardIndex index() {
        return index;
    }

    Report report() {
        return report;
    }

    // --- reads ---

    Lookup lookup(int partition, Key key) {
        return index.lookup(partition, key);
    }

    void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        reads.read(partition, key, at, done);
    }

    Scan scan(int partition, KeyRange range, Optional<Key> after, int limit) {
        return index.scan(partition, range, after, limit);
    }

    void scrub(int partition, Optional<Key> after, int limit, Consumer<Scrub.Result> done) {
        new ShardScrub(this, deps, partition, done).run(after, limit);
    }

    long keyCount(int partition) {
        return index.isAvailable(partition) ? index.usage().keys(partition) : 0;
    }

    // --- appends ---

    void append(
            int partition,
            Key key,
            byte[] meta,
            byte[] record,
            long hlc,
            SpacePriority priority,
            Consumer<AppendResult> done) {
        if (meta.length > StoreConfig.MAX_META_BYTES) {
            done.accept(new AppendResult.Refused(Refusal.TOO_LARGE));
            return;
        }
        LogEntry.Callback callback = new LogEntry.Callback() {
            @Override
            public void onDurable(Header head) {
                applyDurableRecord(partition, key, new IndexEntry(head.lsn(), head.at(), meta), record);
                done.accept(new AppendResult.Durable(head.lsn(), head.at()));
                endOperation();
            }

            @Override
            public void onRefused(LogEntry.Refusal why) {
                done.accept(new AppendResult.Refused(refusal(why)));
                endOperation();
            }
        };
        submit(new RecordPayload.Entry(number, partition, key.bytes(), meta, record, hlc, priority, callback), done);
    }

    boolean removeFromIndex(int partition, Key key, Location at) {
        return index.removeIfAt(partition, key, at);
    }

    void dropPartition(int partition, Consumer<AppendResult> done) {
        LogEntry.Callback callback = new LogEntry.Callback() {
            @Override
            public void onDurable(Header head) {
                index.drop(partition, head.lsn(), () -> {
                    done.accept(new AppendResult.Durable(head.lsn()));
                    endOperation();
                });
            }

            @Override
            public void onRefused(LogEntry.Refusal why) {
                done.accept(new AppendResult.Refused(refusal(why)));
                endOperation();
            }
        };
        submit(new PartitionDrop(number, partition, callback), done);
    }

    private void submit(LogEntry entry, Consumer<AppendResult> done) {
        Refusal refusal = tryEnqueue(entry);
        if (refusal != null) {
            done.accept(new AppendResult.Refused(refusal));
        } else {
            inFlight++;
            scheduleLogWakeup();
        }
    }

    /** Queues the entry in the log. Returns null on success, or the reason for rejecting it. */
    private @Nullable Refusal tryEnqueue(LogEntry entry) {
        if (closing) {
            return Refusal.FAILED;
        }
        if (!index.isAvailable(entry.partition())) {
            return Refusal.RECOVERING;
        }
        if (index.isFull()) {
            return deps.log.isLowOnSpace() ? Refusal.DISK_FULL : Refusal.OVERLOADED;
        }
        return deps.log.enqueue(entry).map(Shard::refusal).orElse(null);
    }

    private static Refusal refusal(LogEntry.Refusal why) {
        return switch (why) {
            case DISK_FULL -> Refusal.DISK_FULL;
            case OVERLOADED -> Refusal.OVERLOADED;
            case TOO_LARGE -> Refusal.TOO_LARGE;
            case FAILED -> Refusal.FAILED;
        };
    }

    /**
     * Wakes the log writer after the tasks that are already queued on this loop, so that all appends of one event-loop
     * iteration share a commit batch and its fsync (ADR 20).
     */
    private void scheduleLogWakeup() {
        if (!wakeupScheduled) {
            wakeupScheduled = true;
            loop.post(() -> {
                wakeupScheduled = false;
                deps.log.wakeWriter();
            });
        }
    }

    private void applyDurableRecord(int partition, Key key, IndexEntry entry, byte[] record) {
        Location before = index.put(partition, key, entry);
        reads.onWritten(partition, before, entry.at(), record);
    }

    // --- compaction ---

    /** Runs a slice of compaction on this loop, paced so that clients keep priority. Thread-safe. */
    void postCompaction(Runnable slice) {
        compaction.post(slice);
    }

    /** Like {@link #lookup}, but reports the key as unavailable while the store is closing. */
    Lookup lookupUnlessClosing(int partition, Key key) {
        return closing ? new Lookup.Unavailable("the store is closing") : index.lookup(partition, key);
    }

    /** Starts a relocation whose callbacks run on this loop. */
    Relocation newRelocation(Consumer<Relocation.Result> done) {
        return deps.log.newRelocation(number, done);
    }

    /** Registers an operation in flight. Must be followed by one call of {@link #endOperation}. */
    void beginOperation() {
        inFlight++;
    }

    /** Points the index at the durable new location of a record, unless the record has been replaced. */
    void applyRelocation(int partition, Key key, Location from, IndexEntry copy) {
        if (index.relocate(partition, key, from, copy)) {
            reads.onRelocated(from, copy.at());
        }
    }

    /**
     * Reports a corrupt record found by compaction or a scrub, if it is still the key's current record. Returns true in
     * that case.
     */
    boolean reportIfCurrentRecordCorrupt(int partition, Key key, Location at) {
        boolean current = lookupUnlessClosing(partition, key) instanceof Lookup.Found found
                && found.at().equals(at);
        if (current) {
            reads.reportCorrupt(partition, key, at);
        }
        return current;
    }

    /** Returns live bytes by segment, or empty if a partition is unavailable or the store is closing. */
    Optional<Map<Integer, Long>> liveBytes() {
        boolean known = index.availableCount() == partitions.size();
        return known && !closing ? Optional.of(index.usage().liveBytes()) : Optional.empty();
    }

    void endOperation() {
        inFlight--;
        notifyIfIdle();
    }

    private void notifyIfIdle() {
        Runnable then = onIdle;
        if (inFlight == 0 && then != null) {
            onIdle = null;
            then.run();
        }
    }

    // --- lifecycle ---

    /** Publishes a report, reserves disk space and memory for the index, and resizes the cache, now and then once a second. */
    void start() {
        long needed = index.reserveBytes();
        deps.log.adjustReserve(needed - reservedBytes);
        reservedBytes = needed;
        publishReport();
        indexMemory.resize(report.index().heapBytes());
        reads.resizeCache();
        if (!closing) {
            loop.schedule(TimeUnit.SECONDS.toNanos(1), this::start);
        }
    }

    void publishReport() {
        report = new Report(
                index.availableCount(),
                index.usage().keys(),
                reads.corruptCount(),
                index.rebuilds(),
                reads.hits(),
                reads.misses(),
                reads.blockingReads(),
                index.report(),
                index.usage().liveBytes());
    }

    /** Requests an index rebuild after a delay, so that a full disk is not retried in a tight loop. */
    void scheduleIndexRebuild() {
        loop.schedule(REBUILD_PAUSE_NANOS, () -> {
            if (!closing) {
                onIdle = () -> deps.rebuild.accept(this);
                notifyIfIdle();
            }
        });
    }

    /** Rejects new appends. The callback runs when no operation is in flight. */
    void stop(Runnable callback) {
        closing = true;
        index.stop();
        onIdle = callback;
        notifyIfIdle();
    }

    /** Shadows all earlier records of the partition. */
    private static final class PartitionDrop extends LogEntry {
        private PartitionDrop(int owner, int partition, Callback end) {
            super(RecordType.PARTITION_DROPPED, owner, partition, 0, end);
        }

        @Override
        protected int payloadBytes() {
            return 0;
        }

        @Override
        protected void putPayload(ByteBuffer into) {}

        @Override
        protected SpacePriority priority() {
            return SpacePriority.DELETE;
        }
    }
}
