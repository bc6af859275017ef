package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.index.RunSet;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.LogPosition;
import io.kvcluster.node.storage.log.SmallFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and deletes the {@link Checkpoint} of a store (ADR 40). Confined to the log loop.
 *
 * <p>An attempt posts a barrier to every core loop, behind the callbacks of all records before its position. Each shard
 * responds with its runs and counters as of that moment. The checkpoint is written once the runs are synced and the log
 * has declared the position durable.
 */
final class Checkpoints {
    private static final Logger log = LoggerFactory.getLogger(Checkpoints.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The minimum time between two attempts, unless a memtable is full. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** After this time, the checkpoint is deleted instead of replaced. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long SHUTDOWN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Bounds the replay when the same few keys are overwritten. */
    private static final int SEGMENTS_PER_CHECKPOINT = 2;

    /** @param recovering true while an index is opened or rebuilt */
    record Dependencies(
            String storeId,
            int partitions,
            Disk disk,
            Clock clock,
            Log log,
            RunDirectory directory,
            List<Shard> shards,
            BooleanSupplier recovering) {}

    private record Waiter(long sinceNanos, Runnable done) {}

    private static final class Attempt {
        private final Map<Integer, ShardIndex.Snapshot> snapshots = new TreeMap<>();
        private final int waiters;
        private @Nullable LogPosition position;
        private boolean declaredDurable;

        private Attempt(int waiters) {
            this.waiters = waiters;
        }
    }

    private final Dependencies deps;
    private final Loop loop;
    private final Queue<Waiter> waiters = new ArrayDeque<>();

    /** The runs that the file on disk may refer to. */
    private final List<RunSet> pinned = new ArrayList<>();

    private @Nullable Attempt attempt;
    private boolean mayExist;
    private boolean mustDelete;
    private boolean writing;
    private boolean memtableFull;
    private int segment;
    private long nextAttemptNanos;
    private long retryNanos;
    private @Nullable Runnable onStopped;
    private boolean finalAttemptStarted;
    private boolean closed;

    /** @param found the checkpoint on disk */
    Checkpoints(Dependencies deps, Optional<Checkpoint> found) {
        this.deps = deps;
        this.loop = deps.log.loop();
        this.mayExist = found.isPresent();
        this.segment = found.map(checkpoint -> checkpoint.position().segment()).orElse(0);
        this.nextAttemptNanos = deps.clock.nanos();
        this.retryNanos = nextAttemptNanos;
    }

    void start() {
        if (!closed) {
            advance();
            loop.schedule(TICK_NANOS, this::start);
        }
    }

    /** Takes over the runs of the checkpoint that was found at startup. */
    void pin(List<RunSet> runs) {
        pinned.addAll(runs);
        if (closed) {
            close();
        }
    }

    void onMemtableFull() {
        memtableFull = true;
        advance();
    }

    /** Runs {@code done} once no checkpoint that began before this call is on disk. It is dropped at shutdown. */
    void afterReplacement(Runnable done) {
        waiters.add(new Waiter(deps.clock.nanos(), done));
        advance();
    }

    /** Durably deletes the checkpoint, then runs {@code done}. */
    void delete(Runnable done) {
        mustDelete = true;
        afterReplacement(done);
    }

    /** Tries to write a last checkpoint, then runs {@code done}. The shards must have stopped. */
    void stop(Runnable done) {
        onStopped = done;
        loop.schedule(SHUTDOWN_NANOS, () -> {
            finalAttemptStarted = true;
            cancel();
            advance();
        });
        advance();
    }

    /** Unmaps the runs and leaves them on disk. */
    void close() {
        closed = true;
        pinned.forEach(RunSet::releaseAndKeepFiles);
        pinned.clear();
    }

    private void advance() {
        if (writing || closed) {
            return;
        }
        long now = deps.clock.nanos();
        if (onStopped != null) {
            advanceShutdown(onStopped);
        } else if (!waiters.isEmpty()
                && (mustDelete
                        || deps.log.isLowOnSpace()
                        || now - waiters.element().sinceNanos >= MAX_WAIT_NANOS
                        || (!mayExist && attempt == null))) {
            cancel();
            deleteNow();
        } else if (attempt == null && isDue(now) && !deps.recovering.getAsBoolean()) {
            begin();
        }
    }

    private void advanceShutdown(Runnable done) {
        if (attempt == null && !finalAttemptStarted && !deps.recovering.getAsBoolean()) {
            finalAttemptStarted = true;
            begin();
        }
        if (attempt == null) {
            close();
            done.run();
        }
    }

    private boolean isDue(long now) {
        if (deps.log.isLowOnSpace()) {
            return false; // The next compaction or merge would delete it.
        }
        boolean logHasGrown = deps.log.view().active().number() >= segment + SEGMENTS_PER_CHECKPOINT;
        return now - retryNanos >= 0
                && (memtableFull || (now - nextAttemptNanos >= 0 && (logHasGrown || !waiters.isEmpty())));
    }

    private void begin() {
        Attempt begun = new Attempt(waiters.size());
        memtableFull = false;
        nextAttemptNanos = deps.clock.nanos() + INTERVAL_NANOS;
        begun.position = deps.log
                .barrier(() -> {
                    begun.declaredDurable = true;
                    writeIfComplete(begun);
                })
                .orElse(null);
        if (begun.position == null) {
            return;
        }
        attempt = begun;
        for (Shard shard : deps.shards) {
            shard.loop()
                    .post(() -> shard.index()
                            .snapshot(snapshot -> loop.post(() -> onSnapshot(begun, shard.number(), snapshot))));
        }
    }

    private void onSnapshot(Attempt of, int shard, Optional<ShardIndex.Snapshot> snapshot) {
        if (!of.equals(attempt)) {
            snapshot.ifPresent(late -> late.runs().release());
        } else if (snapshot.isEmpty()) {
            cancel();
            retryNanos = deps.clock.nanos() + TICK_NANOS;
            advance();
        } else {
            of.snapshots.put(shard, snapshot.get());
            writeIfComplete(of);
        }
    }

    private void cancel() {
        if (attempt != null) {
            attempt.snapshots.values().forEach(snapshot -> snapshot.runs().release());
            attempt = null;
        }
    }

    private void writeIfComplete(Attempt of) {
        if (!of.equals(attempt) || !of.declaredDurable || of.snapshots.size() < deps.shards.size()) {
            return;
        }
        attempt = null;
        mayExist = true;
        List<RunSet> previous = List.copyOf(pinned);
        of.snapshots.values().forEach(snapshot -> pinned.add(snapshot.runs()));
        Checkpoint checkpoint = new Checkpoint(
                deps.storeId,
                deps.partitions,
                Objects.requireNonNull(of.position),
                of.snapshots.values().stream().map(ShardIndex.Snapshot::state).toList());
        changeFile(
                () -> {
                    deps.disk.syncDirectory(RunDirectory.NAME);
                    SmallFile.write(deps.disk, Checkpoint.NAME, checkpoint);
                },
                () -> {
                    segment = checkpoint.position().segment();
                    pinned.subList(0, previous.size()).clear();
                    previous.forEach(RunSet::release);
                    notifyWaiters(mustDelete ? 0 : of.waiters);
                },
                // Either checkpoint may be on disk now. Deleting it bounds the pinned runs.
                () -> delete(() -> {}));
    }

    private void deleteNow() {
        Runnable deleted = () -> {
            mayExist = false;
            mustDelete = false;
            segment = 0;
            pinned.forEach(RunSet::release);
            pinned.clear();
            notifyWaiters(waiters.size());
        };
        if (!mayExist) {
            deleted.run();
        } else if (deps.clock.nanos() - retryNanos >= 0) {
            changeFile(
                    () -> {
                        deps.disk.delete(Checkpoint.NAME);
                        deps.disk.syncDirectory(RunDirectory.NAME);
                    },
                    deleted,
                    () -> {});
        }
    }

    private void notifyWaiters(int count) {
        for (int i = 0; i < count; i++) {
            loop.post(waiters.remove().done);
        }
    }

    private interface FileChange {
        void run() throws IOException;
    }

    private void changeFile(FileChange change, Runnable succeeded, Runnable failed) {
        writing = true;
        deps.directory.execute(() -> {
            try {
                change.run();
                loop.post(() -> afterFileChange(succeeded));
            } catch (IOException error) {
                log.warn("Failed to update the index checkpoint: {}", error.toString());
                loop.post(() -> {
                    retryNanos = deps.clock.nanos() + TICK_NANOS;
                    afterFileChange(failed);
                });
            }
        });
    }

    private void afterFileChange(Runnable outcome) {
        outcome.run();
        writing = false;
        advance();
    }
}
