package io.kvcluster.node.storage;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kvcluster.node.seams.Disk;
import java.io.IOException;

/** Names and contents of a store's metadata files. */
final class StoreFiles {
    static final String STORE = "store.json";
    static final String INCARNATION = "incarnation";
    static final String SESSION = "session";
    static final String LOCK = "lock";
    /** Exists if the fsync of already acknowledged writes failed. The next start marks all partitions as suspect. */
    static final String UNFORCED = "unforced";

    private StoreFiles() {}

    /**
     * Creates the marker by renaming the session file, which works even on a full disk. The next start writes a new
     * session file.
     */
    static void markFsyncFailed(Disk disk) throws IOException {
        disk.rename(SESSION, UNFORCED);
        disk.syncDirectory("");
    }

    /**
     * The contents of store.json.
     *
     * @param storeId 16 hex digits
     * @param clusterId empty until the store accepts its first ring
     * @param secret the log's checksum secret, 16 hex digits
     */
    record StoreFile(
            @JsonProperty(required = true) int formatVersion,
            String storeId,
            String clusterId,
            String secret,
            int partitions) {
        StoreFile withCluster(String cluster) {
            return new StoreFile(formatVersion, storeId, cluster, secret, partitions);
        }
    }

    /** @param logBegun whether a log was created; if so, a missing log means data loss and not a first start */
    record IncarnationFile(int incarnation, boolean logBegun) {}

    /**
     * The boot ID and durability mode of the current run, from which the next start detects the loss of unsynced
     * writes.
     */
    record SessionFile(String bootId, boolean periodic) {}
}
