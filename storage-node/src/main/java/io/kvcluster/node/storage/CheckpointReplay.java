package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.index.RunSet;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import io.kvcluster.node.storage.log.SealedSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Opens the indexes of a checkpoint, and applies the log entries after its position. Runs on a worker. */
final class CheckpointReplay {

    /** @param runs the checkpoint's runs */
    record Opened(RunSet runs, Index index, ShardUsage usage) {}

    private final List<Opened> shards = new ArrayList<>();

    private CheckpointReplay() {}

    /**
     * Returns one index per shard.
     *
     * @throws IOException if a run or the log is damaged; the checkpoint must then be deleted
     */
    static List<Opened> run(Checkpoint checkpoint, Log log, Log.View view, IndexFactory factory, List<Index.Host> hosts)
            throws IOException {
        CheckpointReplay replay = new CheckpointReplay();
        try {
            for (int i = 0; i < hosts.size(); i++) {
                Checkpoint.ShardState state = checkpoint.shards().get(i);
                RunSet runs = hosts.get(i).directory().open(state.runs());
                replay.shards.add(new Opened(
                        runs, factory.create(hosts.get(i), runs), new ShardUsage(state.keys(), state.liveBytes())));
            }
            for (SealedSegment segment : view.all()) {
                Optional<Damage> damage =
                        log.visitAfter(checkpoint.position(), segment, replay::apply, replay::relocate);
                if (damage.isPresent()) {
                    throw new IOException(
                            "segment " + segment.number() + ": " + damage.get().description());
                }
            }
            return replay.shards;
        } catch (IOException | RuntimeException failed) {
            for (Opened shard : replay.shards) {
                shard.index.close();
                shard.runs.release();
            }
            throw new IOException(failed.toString(), failed);
        }
    }

    private Opened shardOf(IndexedEntry entry) {
        return shards.get(entry.partition() % shards.size());
    }

    private void apply(IndexedEntry entry) {
        if (entry.type() == RecordType.RECORD) {
            put(entry);
        } else if (entry.type() == RecordType.PARTITION_DROPPED) {
            Opened shard = shardOf(entry);
            Optional<Key> after = Optional.empty();
            do {
                after = PartitionDrops.removeSlice(shard.index, shard.usage, entry.partition(), entry.lsn(), after);
            } while (after.isPresent());
        }
    }

    /**
     * <b>Must</b>: a copy made by compaction never inserts a key. Compaction also copies dead records, and one whose
     * tombstone precedes the checkpoint would undo the delete.
     */
    private void relocate(IndexedEntry copy) {
        if (copy.type() == RecordType.RECORD) {
            IndexEntry current = shardOf(copy).index.get(copy.partition(), Key.of(copy.key()));
            if (current != null && current.lsn() == copy.lsn()) {
                put(copy);
            }
        }
    }

    private void put(IndexedEntry entry) {
        Opened shard = shardOf(entry);
        Location before = shard.index.put(
                entry.partition(), Key.of(entry.key()), new IndexEntry(entry.lsn(), entry.at(), entry.meta()));
        shard.usage.recordPut(entry.partition(), before, entry.at());
    }
}
