package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.IndexRow;
import java.util.List;
import java.util.Optional;

/** Applies a partition drop to an index. */
final class PartitionDrops {
    private static final int SLICE_KEYS = 1_000;

    private PartitionDrops() {}

    /**
     * Examines one slice of the keys, and removes those with a lower LSN than the drop's.
     *
     * @return the key after which to continue, or empty at the end of the partition
     */
    static Optional<Key> removeSlice(Index index, ShardUsage usage, int partition, long lsn, Optional<Key> after) {
        List<IndexRow> rows = index.page(partition, KeyRange.ALL, after, SLICE_KEYS);
        for (IndexRow row : rows) {
            if (row.lsn() < lsn) {
                index.remove(partition, row.key());
                usage.recordRemoval(partition, row.at());
            }
        }
        return rows.size() < SLICE_KEYS
                ? Optional.empty()
                : Optional.of(rows.getLast().key());
    }
}
