package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.RecoveryProgress;
import io.kvcluster.node.storage.StoreListener;
import io.kvcluster.node.storage.log.Location;
import java.util.ArrayList;
import java.util.List;

/**
 * Routes the store's reports of corrupt records and rebuilt indexes to the replicas. It is created before the store,
 * which reports from the start of recovery, and then shared with the replicas.
 */
public final class StoreEventRouter implements StoreListener {
    private final List<PartitionTree> trees = new ArrayList<>();
    private final List<CorruptKeys> corrupt = new ArrayList<>();

    private final StoreListener next;

    /** @param next receives every event afterwards */
    public StoreEventRouter(int partitions, StoreListener next) {
        this(partitions, MerkleTree.leavesFor(partitions), next);
    }

    /** @param leaves the number of leaves of each Merkle tree */
    StoreEventRouter(int partitions, int leaves, StoreListener next) {
        this.next = next;
        for (int partition = 0; partition < partitions; partition++) {
            trees.add(new PartitionTree(partition, leaves));
            corrupt.add(new CorruptKeys());
        }
    }

    ReplicaStorage storageOf(int partition, RecordStore store, Loop loop, ReplicaEvents events) {
        CorruptKeys found = corrupt.get(partition);
        return new ReplicaStorage(
                partition,
                store,
                loop,
                new StoredRecords(partition, store, found, events),
                trees.get(partition),
                found,
                new ChangeNotifier());
    }

    /** A rebuilt index may contain collected tombstones again, so the tree is rebuilt too. */
    @Override
    public void partitionAvailable(int partition) {
        trees.get(partition).reset();
        next.partitionAvailable(partition);
    }

    @Override
    public void corruptRecord(int partition, Key key, Location at) {
        corrupt.get(partition).add(key);
        next.corruptRecord(partition, key, at);
    }

    @Override
    public void progress(RecoveryProgress progress) {
        next.progress(progress);
    }

    @Override
    public void onFsync(int records, long nanos) {
        next.onFsync(records, nanos);
    }
}
