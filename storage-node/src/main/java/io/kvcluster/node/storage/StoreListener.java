package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.Location;

/** Observes recovery progress, corruption and fsyncs. */
public interface StoreListener {
    /** Called about once a second during an index rebuild, on any thread. */
    void progress(RecoveryProgress progress);

    /** Called on the partition's loop. */
    void partitionAvailable(int partition);

    /**
     * Reports that the key's record is corrupt and must be repaired from peers. Called on the partition's loop each
     * time a read, compaction or a scrub encounters the record.
     */
    default void corruptRecord(int partition, Key key, Location at) {}

    /**
     * Reports the number of entries that an fsync covered, and its duration. Runs on the log loop and must be cheap.
     */
    void onFsync(int records, long nanos);

    StoreListener NONE = new StoreListener() {
        @Override
        public void progress(RecoveryProgress progress) {}

        @Override
        public void partitionAvailable(int partition) {}

        @Override
        public void onFsync(int records, long nanos) {}
    };
}
