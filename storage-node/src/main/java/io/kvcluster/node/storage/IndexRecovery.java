package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.storage.RecoveryProgress.Phase;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.index.RunSet;
import io.kvcluster.node.storage.log.Invariant;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import io.kvcluster.node.storage.log.SealedSegment;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides each shard with its index, from the checkpoint ({@link CheckpointReplay}) or else by a rebuild from the log.
 * The log loop owns the state, a worker reads the files, and each shard loads its own index. A rebuild has these steps:
 * <ol>
 * <li>Durably delete the checkpoint, which may refer to the index that failed.
 * <li>For all shards without an index, read the log in one pass and distribute its entries to one run per partition.
 * Segment index files are used where they exist.
 * <li>If log entries are missing, durably mark the partitions as suspect before any of them becomes available.
 * <li>Partition by partition, sort the run, load it into the index and make the partition available.
 * </ol>
 */
final class IndexRecovery {
    private static final Logger log = LoggerFactory.getLogger(IndexRecovery.class);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Dependencies of the recovery.
     *
     * @param logLoop the log loop
     */
    record Dependencies(
            StoreConfig config,
            Environment environment,
            IndexFactory factory,
            Log log,
            Loop logLoop,
            SuspectPartitions suspects,
            StoreListener listener,
            RunDirectory directory,
            Checkpoints checkpoints,
            Function<Shard, Index.Host> hosts) {}

    private final Dependencies deps;
    private final Disk disk;
    private final Clock clock;

    private final Worker worker;

    // Owned by the log loop.
    private final Set<Shard> waiting = new LinkedHashSet<>();
    private boolean opening;
    private boolean rebuilding;
    private long rebuilds;
    private long startedAtNanos;
    private long partitionsDone;
    private long partitionsTotal;

    /** Time of the last progress report. Written by several threads; a race only duplicates a report. */
    private volatile long progressAt;

    IndexRecovery(Dependencies deps, int shards) {
        this.deps = deps;
        this.disk = deps.environment.disk();
        this.clock = deps.environment.clock();

        this.worker = deps.environment.newWorker("index-rebuild", 1, 2 * shards + 2);
    }

    /** Opens or rebuilds all indexes. Call on the log loop. */
    void start(List<Shard> shards, Optional<Checkpoint> checkpoint) {
        if (checkpoint.isEmpty()) {
            rebuild(shards);
            return;
        }
        opening = true;
        Log.View view = deps.log.view();
        offer(() -> open(shards, checkpoint.get(), view));
    }

    private void open(List<Shard> shards, Checkpoint checkpoint, Log.View view) {
        long start = clock.nanos();
        try {
            List<CheckpointReplay.Opened> opened = CheckpointReplay.run(
                    checkpoint,
                    deps.log,
                    view,
                    deps.factory,
                    shards.stream().map(deps.hosts).toList());
            log.info(
                    "Index recovered from its checkpoint in {} ms",
                    TimeUnit.NANOSECONDS.toMillis(clock.nanos() - start));
            deps.logLoop.post(() -> {
                opening = false;
                deps.checkpoints.pin(
                        opened.stream().map(CheckpointReplay.Opened::runs).toList());
                for (Shard shard : shards) {
                    CheckpointReplay.Opened own = opened.get(shard.number());
                    shard.loop().post(() -> shard.index().adopt(own.index(), own.usage()));
                }
            });
        } catch (IOException unusable) {
            log.warn("Rebuilding the index, because its checkpoint is unusable: {}", unusable.getMessage());
            checkpoint.shards().forEach(shard -> shard.runs().forEach(run -> deps.directory.delete(run.name())));
            deps.logLoop.post(() -> {
                opening = false;
                rebuild(shards);
            });
        }
    }

    // --- rebuild ---

    /** Schedules a rebuild for the shards, which must have no appends in flight. Call on the log loop. */
    void rebuild(List<Shard> shards) {
        waiting.addAll(shards);
        startNextRebuild();
    }

    /**
     * Returns the number of rebuilds started. A rebuild may restore records that were removed from the index. Call on
     * the log loop.
     */
    long rebuilds() {
        return rebuilds;
    }

    boolean isBusy() {
        return rebuilding || !waiting.isEmpty() || opening;
    }

    private void startNextRebuild() {
        if (rebuilding || waiting.isEmpty() || opening) {
            return;
        }
        rebuilding = true;
        rebuilds++;
        List<Shard> shards = List.copyOf(waiting);
        waiting.clear();
        startedAtNanos = clock.nanos();
        partitionsDone = 0;
        partitionsTotal =
                shards.stream().mapToLong(shard -> shard.partitions().size()).sum();
        deps.checkpoints.delete(() -> {
            Log.View view = deps.log.view();
            offer(() -> collect(shards, view));
        });
    }

    private void offer(Runnable task) {
        boolean accepted = worker.offer(task);
        Invariant.check(accepted, "an index rebuild must have at most one task per shard");
    }

    private void collect(List<Shard> shards, Log.View view) {
        Set<Integer> wanted = new LinkedHashSet<>();
        shards.forEach(shard -> wanted.addAll(shard.partitions()));
        PartitionRuns runs = new PartitionRuns(
                disk,
                wanted::contains,
                deps.config.partitions(),
                deps.environment.memory().account(MemoryUse.INDEX));
        List<Damage> damages = new ArrayList<>();
        try {
            List<SealedSegment> segments = view.all();
            for (int i = 0; i < segments.size(); i++) {
                deps.log.visit(segments.get(i), runs).ifPresent(damages::add);
                reportProgress(Phase.READING_SEGMENTS, i + 1, segments.size(), clock.nanos() - startedAtNanos);
            }
            deps.logLoop.post(() -> deps.suspects.addSkipped(damages, () -> loadShards(shards, runs)));
        } catch (IOException failed) {
            log.error("Failed to read the log for an index rebuild; retrying", failed);
            runs.abandon();
            deps.logLoop.post(() -> deps.logLoop.schedule(RETRY_NANOS, () -> {
                rebuilding = false;
                rebuild(shards);
            }));
        }
    }

    private void reportProgress(Phase phase, long done, long total, long nanos) {
        long now = clock.nanos();
        if (now - progressAt >= PROGRESS_NANOS) {
            progressAt = now;
            deps.listener.progress(RecoveryProgress.of(phase, done, total, nanos));
        }
    }

    private void loadShards(List<Shard> shards, PartitionRuns runs) {
        log.info("Rebuilding the index of {} partitions from {} records", partitionsTotal, runs.items());
        Set<Shard> filling = new LinkedHashSet<>(shards);
        for (Shard shard : shards) {

            ArrayDeque<Integer> partitions = new ArrayDeque<>(shard.partitions());
            shard.loop().post(() -> {
                shard.index().startRebuild(deps.factory.create(deps.hosts.apply(shard), RunSet.EMPTY));
                deps.logLoop.post(() -> loadNextPartition(shard, partitions, runs, filling));
            });
        }
    }

    private void loadNextPartition(
            Shard shard, ArrayDeque<Integer> partitions, PartitionRuns runs, Set<Shard> filling) {
        Integer partition = partitions.poll();
        if (partition != null) {
            offer(() -> load(shard, partition, runs, () -> loadNextPartition(shard, partitions, runs, filling)));
            return;
        }
        filling.remove(shard);
        if (filling.isEmpty()) {
            double seconds = (clock.nanos() - startedAtNanos) / 1e9;
            log.info("Index rebuilt in {} s ({} records)", String.format(Locale.ROOT, "%.2f", seconds), runs.items());
            rebuilding = false;
            startNextRebuild();
        }
    }

    private void load(Shard shard, int partition, PartitionRuns runs, Runnable next) {
        try {
            SortedRun run = runs.take(partition);
            shard.loop()
                    .post(() -> shard.index()
                            .load(
                                    partition,
                                    run,
                                    () -> deps.logLoop.post(() -> {
                                        run.close();
                                        partitionsDone++;
                                        reportProgress(
                                                Phase.LOADING_PARTITIONS,
                                                partitionsDone,
                                                partitionsTotal,
                                                clock.nanos() - startedAtNanos);
                                        next.run();
                                    })));
        } catch (IOException failed) {
            log.error(
                    "Failed to read the temporary sort file of partition {} during an index rebuild",
                    partition,
                    failed);
            shard.loop().post(() -> shard.index().discard(new IllegalStateException(failed)));
            deps.logLoop.post(next);
        }
    }
}
