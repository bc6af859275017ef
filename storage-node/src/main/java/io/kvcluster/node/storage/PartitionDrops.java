package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.IndexRow;
import java.util.List;
import java.util.Optional;

/** Applies a partition drop to an index. */
final class PartitionDrops {
    private PartitionDrops() {}

    /**
     * Examines up to {@code limit} keys, and removes those with a lower LSN than the drop's.
     *
     * @return the key after which to continue, or empty at the end of the partition
     */
    static Optional<Key> removeSlice(
            Index index, ShardUsage usage, int partition, long lsn, Optional<Key> after, int limit) {
        List<IndexRow> rows = index.page(partition, after, limit);
        for (IndexRow row : rows) {
            if (row.lsn() < lsn) {
                index.remove(partition, row.key());
                usage.recordRemoval(partition, row.at());
            }
        }
        return rows.size() < limit
                ? Optional.empty()
                : Optional.of(rows.getLast().key());
    }
}
