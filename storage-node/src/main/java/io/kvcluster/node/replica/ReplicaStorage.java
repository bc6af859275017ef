package io.kvcluster.node.replica;

import com.google.common.collect.Iterables;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The storage and bookkeeping of one partition's replica.
 *
 * @param loop the partition's loop, to which all components are confined
 * @param tree the Merkle tree of the durable records
 * @param corrupt the keys whose records are corrupt
 * @param notifier reports changes to the change feed
 */
record ReplicaStorage(
        int partition,
        RecordStore store,
        Loop loop,
        StoredRecords records,
        PartitionTree tree,
        CorruptKeys corrupt,
        ChangeNotifier notifier) {

    /** Like {@link RecordStore#scan}, without the internal records. Only the last page can be empty. */
    RecordStore.Scan scanForClients(KeyRange range, Optional<Key> after, int limit) {
        RecordStore.Scan scan = store.scan(partition, range, after, limit);
        if (!(scan instanceof RecordStore.Scan.Page page)) {
            return scan;
        }
        int first = Iterables.indexOf(page.rows(), row -> InternalKeys.includes(row.key()));
        if (first < 0) {
            return page;
        }
        RecordStore.Scan rest = store.scan(partition, range, Optional.of(InternalKeys.END), limit - first);
        return rest instanceof RecordStore.Scan.Page later
                ? new RecordStore.Scan.Page(
                        Stream.concat(page.rows().stream().limit(first), later.rows().stream())
                                .toList(),
                        later.last())
                : rest;
    }
}
