package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.LockedException;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.storage.StoreFiles.StoreFile;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.storage.hints.LogBackedHints;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.index.IndexReport;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.log.Invariant;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.LogEnd;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.storage.log.LogEntry.Header;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.storage.raft.RaftLogs;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open data directory: one log, and one {@link Shard} with an index per core loop. The package documentation
 * describes the write path.
 *
 * <p>{@link #open} returns once the log is recovered; partitions then become available one by one. {@link #close} shuts
 * the store down gracefully.
 */
public final class Store implements RecordStore, Scrub {
    private static final Logger log = LoggerFactory.getLogger(Store.class);
    private static final int MAX_PAGE = 10_000;

    /** Far more than the jobs and runs that an index and two checkpoints can have. */
    private static final int INDEX_TASKS_PER_LOOP = 1_024;

    private final StoreConfig config;
    private final Environment environment;
    private final StoreOpener.Opened opened;
    private final Log storeLog;
    private final Loop logLoop;
    private final Worker smallFiles;
    private final RunDirectory runs;
    private final Checkpoints checkpoints;
    private final Worker readers;
    private final Shard[] shards;
    private final IndexRecovery indexRecovery;
    private final Watermarks watermarks;
    private final Watermarks copyEpochs;
    private final SuspectPartitions suspects;
    private final LogBackedHints hints;
    private final RaftLogs raftLogs;
    private final long hlcFloor;
    private volatile StoreFile file;
    /** A failed write may have replaced store.json, so its marker may differ from that of {@link #file}. */
    private boolean markerUncertain;

    /**
     * Opens the store. Blocks during log recovery, which takes seconds after a crash.
     *
     * @param loops the core loops; loop {@code p % loops.length} owns partition {@code p}
     * @throws StoreException if the directory cannot be used; nothing is left running
     */
    public static Store open(
            StoreConfig config, Environment environment, IndexFactory indexes, Loop[] loops, StoreListener listener)
            throws StoreException {
        return open(config, environment, indexes, loops, listener, ShadowRetentionRule::new);
    }

    /** Opens the store with a custom retention rule for compaction. For tests. */
    static Store open(
            StoreConfig config,
            Environment environment,
            IndexFactory indexes,
            Loop[] loops,
            StoreListener listener,
            RetentionRule.Factory retentionRule)
            throws StoreException {
        StoreOpener.Opened opened = new StoreOpener(config, environment, loops.length).open();
        try {
            Store store = new Store(config, environment, opened, indexes, loops, listener, retentionRule);
            store.start();
            return store;
        } catch (IOException failed) {
            StoreOpener.unlock(opened.lock());
            throw new StoreException(StoreException.Kind.IO, "failed to read the data directory: " + failed, failed);
        }
    }

    private Store(
            StoreConfig config,
            Environment environment,
            StoreOpener.Opened opened,
            IndexFactory indexFactory,
            Loop[] loops,
            StoreListener listener,
            RetentionRule.Factory retentionRule)
            throws IOException {
        this.config = config;
        this.environment = environment;
        this.opened = opened;
        this.file = opened.file();
        this.hlcFloor = opened.log().hlcFloor();
        StoreIdentity identity = opened.identity();
        this.storeLog = new Log(
                new Log.Setup(
                        config.log(),
                        environment,
                        StoreOpener.formats(file),
                        identity.storeId(),
                        identity.incarnation(),
                        listener::onFsync,
                        failed -> FailureRecord.halt(environment, config.durability(), failed),
                        this::damaged),
                opened.log(),
                loops);
        this.logLoop = storeLog.loop();
        this.smallFiles = environment.newWorker("small-files", 1, 16);
        this.runs = new RunDirectory(
                environment.disk(), environment.newWorker("index-files", 1, INDEX_TASKS_PER_LOOP * loops.length));
        this.readers = environment.newWorker("log-reader", config.readerThreads(), config.readerQueue());
        this.watermarks = new Watermarks(
                Watermarks.NAME, environment.disk(), config.partitions(), opened.watermarks(), logLoop, smallFiles);
        this.copyEpochs = new Watermarks(
                Watermarks.COPIES, environment.disk(), config.partitions(), opened.copyEpochs(), logLoop, smallFiles);
        this.suspects =
                new SuspectPartitions(environment.disk(), config.partitions(), opened.suspects(), logLoop, smallFiles);
        this.hints = new LogBackedHints(
                config.hints(), storeLog, readers, environment.memory().account(MemoryUse.HINTS));
        this.raftLogs = new RaftLogs(storeLog, loops, readers);
        RecordReader reader = new RecordReader(storeLog.reader());
        Shard.Dependencies deps = new Shard.Dependencies(
                config, environment.clock(), storeLog, reader, readers, this::rebuild, listener, environment.memory());
        this.shards = new Shard[loops.length];
        for (int i = 0; i < loops.length; i++) {
            shards[i] = new Shard(i, loops.length, loops[i], deps);
        }
        this.checkpoints = new Checkpoints(
                new Checkpoints.Dependencies(
                        file.storeId(),
                        config.partitions(),
                        environment.disk(),
                        environment.clock(),
                        storeLog,
                        runs,
                        List.of(shards),
                        this::isRecoveringIndex),
                opened.checkpoint());
        this.indexRecovery = new IndexRecovery(
                new IndexRecovery.Dependencies(
                        config,
                        environment,
                        indexFactory,
                        storeLog,
                        logLoop,
                        suspects,
                        listener,
                        runs,
                        checkpoints,
                        shard -> new IndexHost(
                                shard, environment.clock(), runs, storeLog, config.segmentBytes(), checkpoints)),
                loops.length);
        storeLog.registerUsers(List.of(
                new RecordLogUser(storeLog, shards, indexRecovery, checkpoints, watermarks, retentionRule),
                hints,
                raftLogs));
    }

    private void start() {
        for (Shard shard : shards) {
            shard.loop().post(shard::start);
        }

        logLoop.post(() -> {
            storeLog.start();
            indexRecovery.start(List.of(shards), opened.checkpoint());
            checkpoints.start();
            Log.View found = storeLog.view();
            storeLog.indexSegments(() -> {
                hints.recover(found);
                raftLogs.recover(found);
            });
        });
    }

    /** Runs on the log loop. */
    private void damaged(Damage found) {
        suspects.add(List.of(found), () -> {});
    }

    private boolean isRecoveringIndex() {
        return indexRecovery.isBusy();
    }

    private void rebuild(Shard shard) {
        logLoop.post(() -> indexRecovery.rebuild(List.of(shard)));
    }

    // --- records ---

    private Shard shard(int partition) {
        Invariant.check(
                partition >= 0 && partition < config.partitions(),
                "the partition number must be within the cluster's partition count");
        Shard shard = shards[partition % shards.length];
        Invariant.check(shard.loop().isCurrent(), "a partition must be accessed only on the loop that owns it");
        return shard;
    }

    @Override
    public Lookup lookup(int partition, Key key) {
        return shard(partition).lookup(partition, key);
    }

    @Override
    public void reportIndexDamage(int partition, RuntimeException how) {
        shard(partition).index().discard(how);
    }

    @Override
    public void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        shard(partition).read(partition, key, at, done);
    }

    @Override
    public void append(
            int partition,
            Key key,
            byte[] meta,
            byte[] record,
            long hlc,
            SpacePriority priority,
            Consumer<AppendResult> done) {
        shard(partition).append(partition, key, meta, record, hlc, priority, done);
    }

    /** Thread-safe. */
    public LogSpace space() {
        return storeLog.space();
    }

    /** See {@link Log#headroomBytes}. */
    public long headroomBytes() {
        return storeLog.headroomBytes();
    }

    /** See {@link Log#spareBytes}. */
    public long spareBytes() {
        return storeLog.spareBytes();
    }

    /** See {@link Log#volumeBytes}. */
    public long volumeBytes() {
        return storeLog.volumeBytes();
    }

    /** See {@link Log#reclaimUrgently}. */
    public void reclaimUrgently() {
        storeLog.reclaimUrgently();
    }

    /** Whether the log has ever had an internal record or a Raft entry with several records. Thread-safe. */
    public boolean hasInternalRecords() {
        return storeLog.formatVersion() >= LogEntry.INTERNAL_RECORDS_FORMAT;
    }

    /** Whether the log has ever held a hash or a set. Thread-safe. */
    public boolean hasTypedRecords() {
        return storeLog.formatVersion() >= LogEntry.TYPED_RECORDS_FORMAT;
    }

    @Override
    public void markWritesDiscarded() {
        storeLog.markWritesDiscarded();
    }

    @Override
    public void dropPartition(int partition, Consumer<AppendResult> done) {
        storeLog.markWritesDiscarded();
        shard(partition).dropPartition(partition, done);
    }

    @Override
    public Scan scan(int partition, KeyRange range, Optional<Key> after, int limit) {
        checkLimit(limit);
        return shard(partition).scan(partition, range, after, limit);
    }

    private static void checkLimit(int limit) {
        if (limit < 1 || limit > MAX_PAGE) {
            throw new IllegalArgumentException("limit " + limit + " is invalid: must be between 1 and " + MAX_PAGE);
        }
    }

    @Override
    public void scrub(int partition, Optional<Key> after, int limit, Consumer<Scrub.Result> done) {
        checkLimit(limit);
        shard(partition).scrub(partition, after, limit, done);
    }

    @Override
    public long keyCount(int partition) {
        return shard(partition).keyCount(partition);
    }

    @Override
    public boolean removeFromIndex(int partition, Key key, Location at) {
        return shard(partition).removeFromIndex(partition, key, at);
    }

    @Override
    public long repairedUpTo(int partition) {
        return watermarks.upTo(partition);
    }

    @Override
    public void raiseRepairedUpTo(int partition, long hlc, Loop caller, Runnable durable) {
        logLoop.post(() -> watermarks.raise(partition, hlc, () -> caller.post(durable)));
    }

    @Override
    public long lastCopyEpoch(int partition) {
        return copyEpochs.upTo(partition);
    }

    @Override
    public void beginCopy(int partition, long move, Loop caller, Runnable durable) {
        logLoop.post(() -> copyEpochs.raise(partition, move, () -> caller.post(durable)));
    }

    /** Returns the hints held for other stores. */
    public HintLog hints() {
        return hints;
    }

    /** Returns the Raft logs of all partitions. */
    public RaftLog raftLog() {
        return raftLogs;
    }

    @Override
    public boolean isSuspect(int partition) {
        return suspects.contains(partition);
    }

    @Override
    public boolean isDamaged(int partition) {
        return suspects.isDamaged(partition);
    }

    @Override
    public void markSuspect(int partition, Loop caller, Runnable durable) {
        logLoop.post(() -> suspects.add(partition, () -> caller.post(durable)));
    }

    @Override
    public void clearSuspect(int partition, Loop caller, Runnable durable) {
        logLoop.post(() -> suspects.remove(partition, () -> caller.post(durable)));
    }

    @Override
    public void reserveHlc(long upTo, Loop caller, Runnable durable) {
        LogEntry.Callback callback = new LogEntry.Callback() {
            @Override
            public void onDurable(Header head) {
                caller.post(durable);
            }

            @Override
            public void onRefused(LogEntry.Refusal why) {
                log.debug("The log rejected an HLC reservation: {}", why);
            }
        };
        storeLog.reserveHlc(upTo, callback);
    }

    @Override
    public long hlcFloor() {
        return hlcFloor;
    }

    // --- identity and statistics ---

    /** Thread-safe. */
    public StoreIdentity identity() {
        StoreIdentity identity = opened.identity();
        return new StoreIdentity(identity.storeId(), identity.incarnation(), file.clusterId());
    }

    /**
     * Durably binds the store to the cluster, unless it is already bound to it. Blocks for two fsyncs. Must not be
     * called concurrently.
     *
     * @throws IllegalStateException if the store belongs to another cluster; a store never changes clusters
     */
    public void adoptCluster(String clusterId) throws IOException {
        if (clusterId.isEmpty()) {
            throw new IllegalArgumentException("clusterId is empty");
        }
        if (!file.clusterId().isEmpty() && !file.clusterId().equals(clusterId)) {
            throw new IllegalStateException(
                    "store " + file.storeId() + " belongs to cluster " + file.clusterId() + ", not to " + clusterId);
        }
        if (file.clusterId().isEmpty()) {
            StoreFile adopted = file.withCluster(clusterId);
            SmallFile.write(environment.disk(), StoreFiles.STORE, adopted);
            file = adopted;
        }
    }

    /**
     * Durably sets or clears the {@link ClientAuthMarker}. Blocks for two fsyncs if it changes. Call on the thread that
     * calls {@link #adoptCluster}.
     *
     * @throws IOException if the marker's state is unknown; call again
     */
    public void saveClientAuthMarker(boolean required) throws IOException {
        if (markerUncertain || file.clientAuthRequired() != required) {
            StoreFile changed = file.withClientAuthRequired(required);
            markerUncertain = true;
            SmallFile.write(environment.disk(), StoreFiles.STORE, changed);
            file = changed;
            markerUncertain = false;
        }
    }

    /** Whether the {@link ClientAuthMarker} is set. Thread-safe. */
    public boolean requiresClientAuth() {
        return file.clientAuthRequired();
    }

    /** Thread-safe. */
    public long durableLsn() {
        return storeLog.durableLsn();
    }

    /** Returns the outcome of recovery at startup. */
    public RecoveryReport recovery() {
        return opened.report();
    }

    /** Thread-safe. */
    public StorageReport report() {
        Map<Integer, Long> live = new HashMap<>();
        int available = 0;
        long keys = 0;
        long corrupt = 0;
        long rebuilds = 0;
        long hits = 0;
        long misses = 0;
        long blockingReads = 0;
        IndexReport index = IndexReport.EMPTY;
        for (Shard shard : shards) {
            Shard.Report sum = shard.report();
            available += sum.available();
            keys += sum.keys();
            corrupt += sum.corruptReads();
            rebuilds += sum.indexRebuilds();
            hits += sum.cacheHits();
            misses += sum.cacheMisses();
            blockingReads += sum.blockingReads();
            index = index.plus(sum.index());
            sum.liveBytes().forEach((segment, bytes) -> live.merge(segment, bytes, Long::sum));
        }
        return new StorageReport(
                identity(),
                storeLog.durableLsn(),
                storeLog.queueDepth(),
                config.partitions(),
                available,
                suspects.size(),
                keys,
                suspects.lostRecords(),
                corrupt,
                rebuilds,
                hits,
                misses,
                blockingReads,
                index,
                live,
                storeLog.compactionReport(),
                hints.report(),
                storeLog.report());
    }

    // --- shutdown ---

    /**
     * Shuts down gracefully: rejects new appends, syncs the queued ones, writes a checkpoint and then the clean
     * marker. Then runs {@code done} on one of the store's threads. Call once, on any thread.
     */
    public void close(Runnable done) {
        StoreShutdown closing =
                new StoreShutdown(shards, storeLog, checkpoints, () -> runs.execute(() -> finishClose(done)));
        storeLog.stopCompaction(closing::start);
    }

    /** Writes the clean marker and releases all resources. Blocks. */
    private void finishClose(Runnable done) {
        LogEnd ended = storeLog.release();
        try {
            if (suspects.isSaved()) {
                SmallFile.write(
                        environment.disk(),
                        CleanMarker.NAME,
                        new CleanMarker(
                                ended.lastLsn(),
                                ended.segment(),
                                ended.end(),
                                opened.identity().incarnation(),
                                config.partitions(),
                                ended.discardedWrites()));
            }
        } catch (IOException failed) {
            log.error("Failed to write the clean shutdown marker; the next start will run crash recovery", failed);
        }
        smallFiles.close();
        readers.close();
        StoreOpener.unlock(opened.lock());
        done.run();
    }

    /**
     * Retires a closed store that is not a member of the ring. Its files move to retired/STOREID, and the next {@link
     * #open} creates a new store. Blocks.
     *
     * @throws StoreException if the store is still open
     */
    public static void retire(Disk disk) throws StoreException {
        try (AutoCloseable lock = disk.lock(StoreFiles.LOCK)) {
            Retirement.finishInterrupted(disk);
            Optional<StoreFile> found = StoreFiles.readStore(disk);
            if (found.isPresent()) {
                Retirement.retire(disk, found.get().storeId());
            }
        } catch (LockedException held) {
            throw new StoreException(StoreException.Kind.LOCKED, String.valueOf(held.getMessage()), held);
        } catch (IOException failed) {
            throw new StoreException(StoreException.Kind.IO, "failed to retire the store: " + failed, failed);
        } catch (StoreException refused) {
            throw refused;
        } catch (Exception failed) {
            throw new StoreException(
                    StoreException.Kind.IO, "failed to release the lock of the data directory", failed);
        }
    }

    /** Returns the IDs of the stores under retired/. */
    public static List<String> retired(Disk disk) throws IOException {
        return Retirement.retired(disk);
    }
}
