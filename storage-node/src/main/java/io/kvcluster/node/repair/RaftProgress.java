package io.kvcluster.node.repair;

import io.kvcluster.node.replica.StoredIndex;

/**
 * Connects repair to the Raft groups. A Raft replica that is behind the retained log gets its state transfer through a
 * repair session. All methods are called on the partition's loop.
 */
public interface RaftProgress {
    StoredIndex storedIndex(int partition);

    /**
     * Returns true if the local records may lack a write that the Raft group committed before the partition changed at
     * the given epoch.
     */
    boolean lacksEntriesBefore(int partition, long changedEpoch);

    /** Reports that the local replica has all data that the peer had at the given index. */
    void onStateTransferred(int partition, String peer, StoredIndex copied);

    /**
     * Returns false while the partition is damaged and its Raft group has not recorded that yet. The replica must stay
     * suspect until then.
     */
    boolean hasRecordedDamage(int partition);
}
