package io.kvcluster.node.replica;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore;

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
        ChangeNotifier notifier) {}
