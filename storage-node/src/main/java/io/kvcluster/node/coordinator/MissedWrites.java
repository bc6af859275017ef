package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;

/** Notified of replicas that missed a write. Called on the partition's loop; must be fast. */
public interface MissedWrites {
    /**
     * The write reached its quorum, but this store did not acknowledge it.
     *
     * @param record the complete encoded record
     * @param hlc the write's timestamp
     */
    void storeHint(int partition, Key key, byte[] record, long hlc, String storeId);

    /** This store may differ from the local replica, because a write missed its quorum or failed locally. */
    void markDirty(int partition, String storeId);

    MissedWrites NONE = new MissedWrites() {
        @Override
        public void storeHint(int partition, Key key, byte[] record, long hlc, String storeId) {}

        @Override
        public void markDirty(int partition, String storeId) {}
    };
}
