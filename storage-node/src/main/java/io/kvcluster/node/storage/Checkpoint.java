package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.StoreFiles.StoreFile;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.index.RunFile;
import io.kvcluster.node.storage.log.LogPosition;
import io.kvcluster.node.storage.log.RecoveredLog;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of all indexes as of one position in the log. Recovery opens the runs and replays the rest of the log.
 *
 * @param shards one per core loop
 */
record Checkpoint(String storeId, int partitions, LogPosition position, List<ShardState> shards) {
    /** In the index directory, which earlier releases empty at startup. */
    static final String NAME = RunDirectory.NAME + "/checkpoint";

    private static final Logger log = LoggerFactory.getLogger(Checkpoint.class);

    /**
     * @param runs newest first
     * @param keys by partition
     * @param liveBytes by segment
     */
    record ShardState(List<RunFile> runs, Map<Integer, Long> keys, Map<Integer, Long> liveBytes) {}

    /**
     * Returns the checkpoint if it matches the store and its log, and otherwise deletes it durably. Deletes all other
     * files in the index directory.
     */
    static Optional<Checkpoint> recover(Disk disk, StoreFile store, int loops, RecoveredLog recovered)
            throws IOException {
        disk.makeDirectory(RunDirectory.NAME);
        disk.syncDirectory("");
        Optional<Checkpoint> usable = read(disk).filter(found -> {
            Optional<String> mismatch = found.mismatch(store, loops, recovered);
            mismatch.ifPresent(why -> log.warn("Rebuilding the index, because its checkpoint is unusable: {}", why));
            return mismatch.isEmpty();
        });
        Set<String> kept = new HashSet<>();
        if (usable.isPresent()) {
            kept.add(NAME);
            usable.get().shards.forEach(shard -> shard.runs.forEach(run -> kept.add(run.name())));
        } else {
            SmallFile.delete(disk, NAME);
        }
        for (String name : disk.list(RunDirectory.NAME)) {
            if (!kept.contains(RunDirectory.NAME + "/" + name)) {
                disk.delete(RunDirectory.NAME + "/" + name);
            }
        }
        return usable;
    }

    private static Optional<Checkpoint> read(Disk disk) {
        try {
            return SmallFile.read(disk, NAME, Checkpoint.class);
        } catch (IOException | StoreException unreadable) {
            log.warn("Rebuilding the index, because its checkpoint is unreadable: {}", unreadable.getMessage());
            return Optional.empty();
        }
    }

    private Optional<String> mismatch(StoreFile store, int loops, RecoveredLog recovered) {
        if (!storeId.equals(store.storeId()) || partitions != store.partitions()) {
            return Optional.of("it belongs to another store");
        }
        if (shards.size() != loops) {
            return Optional.of("it was written with " + shards.size() + " core loops, and the node now has " + loops);
        }
        if (!recovered.isCompleteAfter(position)) {
            return Optional.of("the log is damaged, or does not continue at " + position);
        }
        return shards.stream()
                .flatMap(shard -> shard.liveBytes.keySet().stream())
                .distinct()
                .filter(segment -> recovered.end(segment).isEmpty())
                .findFirst()
                .map(segment -> "segment " + segment + " no longer exists");
    }
}
