package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.CleanMarker.IndexMark;
import io.kvcluster.node.storage.log.Invariant;
import io.kvcluster.node.storage.log.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the steps of a graceful shutdown without blocking a loop or waiting for disk space. It starts after compaction
 * has stopped; relocated entries that wait for space are rejected.
 * <ol>
 * <li>Each shard rejects new appends and waits for those in flight.
 * <li>The log writes and syncs its queue.
 * <li>Each shard closes its index.
 * <li>A worker syncs the index files and writes the clean marker.
 * </ol>
 */
final class StoreShutdown {
    private final Shard[] shards;
    private final Loop logLoop;
    private final Log log;
    private final Worker worker;
    private final Consumer<List<Optional<IndexMark>>> finalStep;

    // Owned by the log loop.
    private final List<Optional<IndexMark>> marks = new ArrayList<>();
    private int pendingShards;

    /** @param finalStep the last step, which runs on the worker */
    StoreShutdown(Shard[] shards, Log log, Worker worker, Consumer<List<Optional<IndexMark>>> finalStep) {
        this.shards = shards;
        this.log = log;
        this.logLoop = log.loop();
        this.worker = worker;
        this.finalStep = finalStep;
    }

    /** Starts the shutdown. Callable on any thread. */
    void start() {
        logLoop.post(this::stopShards);
    }

    private void stopShards() {
        pendingShards = shards.length;
        for (Shard shard : shards) {
            marks.add(Optional.empty());
            shard.loop().post(() -> shard.stop(() -> logLoop.post(this::onShardStopped)));
        }
    }

    private void onShardStopped() {
        if (--pendingShards == 0) {
            log.close(this::closeIndexes);
        }
    }

    private void closeIndexes() {
        pendingShards = shards.length;
        for (Shard shard : shards) {
            shard.loop().post(() -> {
                Optional<IndexMark> mark = shard.close();
                logLoop.post(() -> onIndexClosed(shard.number(), mark));
            });
        }
    }

    private void onIndexClosed(int shard, Optional<IndexMark> mark) {
        marks.set(shard, mark);
        if (--pendingShards == 0) {
            boolean accepted = worker.offer(() -> finalStep.accept(marks));
            Invariant.check(accepted, "the index-growth worker must accept the final shutdown task");
        }
    }
}
