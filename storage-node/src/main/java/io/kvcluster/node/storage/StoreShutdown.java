package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.Log;
import java.util.function.BiConsumer;

/**
 * Runs the steps of a graceful shutdown without blocking a loop or waiting for disk space. It starts after compaction
 * has stopped; relocated entries that wait for space are rejected.
 * <ol>
 * <li>Each shard rejects new appends and waits for those in flight.
 * <li>The indexes write a checkpoint, if the disk allows it.
 * <li>The log writes and syncs its queue.
 * <li>Each shard closes its index.
 * <li>A worker writes the clean marker.
 * </ol>
 */
final class StoreShutdown {
    private final Shard[] shards;
    private final Loop logLoop;
    private final Log log;
    private final Checkpoints checkpoints;
    private final Runnable finalStep;

    // Owned by the log loop.
    private int pendingShards;

    /** @param finalStep starts the last step; runs on the log loop */
    StoreShutdown(Shard[] shards, Log log, Checkpoints checkpoints, Runnable finalStep) {
        this.shards = shards;
        this.log = log;
        this.logLoop = log.loop();
        this.checkpoints = checkpoints;
        this.finalStep = finalStep;
    }

    /** Starts the shutdown. Callable on any thread. */
    void start() {
        logLoop.post(() -> onEachShard(Shard::stop, () -> checkpoints.stop(() -> log.close(this::closeIndexes))));
    }

    private void closeIndexes() {
        onEachShard(
                (shard, done) -> {
                    shard.index().close();
                    done.run();
                },
                finalStep);
    }

    private void onEachShard(BiConsumer<Shard, Runnable> step, Runnable next) {
        pendingShards = shards.length;
        for (Shard shard : shards) {
            shard.loop()
                    .post(() -> step.accept(
                            shard,
                            () -> logLoop.post(() -> {
                                if (--pendingShards == 0) {
                                    next.run();
                                }
                            })));
        }
    }
}
