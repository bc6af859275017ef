package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.log.Log;

/**
 * Connects the index of one shard to the store.
 *
 * @param segmentBytes unless it is urgent, a merge leaves two segments of space, for deletes and compaction
 */
record IndexHost(Shard shard, Clock clock, RunDirectory directory, Log log, int segmentBytes, Checkpoints checkpoints)
        implements Index.Host {
    @Override
    public Loop loop() {
        return shard.loop();
    }

    @Override
    public long keys() {
        return shard.index().usage().keys();
    }

    @Override
    public boolean isLowOnSpace() {
        return log.isLowOnSpace();
    }

    @Override
    public long freeBytes(boolean urgent) {
        return log.freeBytes() - (urgent ? 0 : 2L * segmentBytes);
    }

    @Override
    public void onCheckpointDue() {
        log.loop().post(checkpoints::onMemtableFull);
    }

    @Override
    public void onRunsReplaced(boolean large) {
        if (large || log.isLowOnSpace()) {
            log.loop().post(() -> checkpoints.afterReplacement(() -> {}));
        }
    }

    @Override
    public void onFailure(RuntimeException error) {
        shard.index().discard(error);
    }
}
