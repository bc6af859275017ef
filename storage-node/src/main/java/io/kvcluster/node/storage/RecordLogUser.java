package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.LogUser;
import io.kvcluster.node.storage.log.SealedSegment;
import io.kvcluster.node.storage.log.SegmentRewrite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log user for records: represents the indexes of all shards in compaction. Runs on the log loop. */
final class RecordLogUser implements LogUser {
    private static final Logger log = LoggerFactory.getLogger(RecordLogUser.class);
    private static final int MAX_CORRUPT_RECORDS_PER_SCAN = 1_000;

    private final Log storeLog;
    private final Shard[] shards;
    private final IndexRecovery indexes;
    private final Checkpoints checkpoints;
    private final Watermarks watermarks;
    private final RetentionRule.Factory rule;

    /** @param rule decides which unindexed records compaction retains */
    RecordLogUser(
            Log storeLog,
            Shard[] shards,
            IndexRecovery indexes,
            Checkpoints checkpoints,
            Watermarks watermarks,
            RetentionRule.Factory rule) {
        this.watermarks = watermarks;
        this.checkpoints = checkpoints;
        this.storeLog = storeLog;
        this.shards = shards;
        this.indexes = indexes;
        this.rule = rule;
    }

    @Override
    public Collection<? extends EntryType> types() {
        return List.of(RecordType.values());
    }

    @Override
    public void liveBytes(Consumer<Optional<Map<Integer, Long>>> callback) {
        if (indexes.isBusy()) {
            callback.accept(Optional.empty());
            return;
        }
        Map<Integer, Long> live = new TreeMap<>();
        int[] waiting = {shards.length};
        boolean[] known = {true};
        for (Shard shard : shards) {
            shard.loop().post(() -> {
                Optional<Map<Integer, Long>> bytes = shard.liveBytes();
                storeLog.loop().post(() -> {
                    known[0] &= bytes.isPresent();
                    bytes.orElse(Map.of()).forEach((segment, some) -> live.merge(segment, some, Long::sum));
                    if (--waiting[0] == 0) {
                        callback.accept(known[0] ? Optional.of(live) : Optional.empty());
                    }
                });
            });
        }
    }

    /**
     * <b>Must</b>: a compacted segment stays on disk until a newer checkpoint is durable. Collecting a tombstone writes no
     * log entry, so an older checkpoint may still refer to the segment.
     */
    @Override
    public void beforeDeletion(Runnable ready) {
        checkpoints.afterReplacement(ready);
    }

    @Override
    public SegmentRewrite beginRewrite() {
        return new RecordRewrite(shards, storeLog.loop(), indexes, watermarks, rule);
    }

    /**
     * Reports the live records in the corrupt ranges to the listener, so that they are repaired from peers. The keys
     * come from the segment index file. Repaired records have new locations, so the segment can then be removed. If the
     * worker is busy, the next compaction attempt repeats the search.
     */
    @Override
    public void onCorruptSegment(SealedSegment segment, List<int[]> ranges) {
        if (!storeLog.runOnCompactionWorker(() -> findCorruptRecords(segment, ranges))) {
            log.debug(
                    "The compaction worker is busy; postponing the search for corrupt records in segment {}",
                    segment.number());
        }
    }

    private void findCorruptRecords(SealedSegment segment, List<int[]> ranges) {
        List<IndexedEntry> found = new ArrayList<>();
        try {
            storeLog.visit(segment, entry -> {
                if (entry.type() == RecordType.RECORD
                        && overlaps(entry.at(), ranges)
                        && found.size() < MAX_CORRUPT_RECORDS_PER_SCAN) {
                    found.add(entry);
                }
            });
        } catch (IOException failed) {
            log.warn("Failed to identify the corrupt records in segment {}", segment.number(), failed);
            return;
        }
        for (IndexedEntry each : found) {
            Shard shard = shards[each.partition() % shards.length];
            shard.loop()
                    .post(() -> shard.reportIfCurrentRecordCorrupt(each.partition(), Key.of(each.key()), each.at()));
        }
    }

    private static boolean overlaps(Location at, List<int[]> ranges) {
        return ranges.stream().anyMatch(range -> at.offset() < range[1] && at.offset() + at.length() > range[0]);
    }
}
