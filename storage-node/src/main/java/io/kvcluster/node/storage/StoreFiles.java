package io.kvcluster.node.storage;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.Optional;

/** Names and contents of a store's metadata files. */
final class StoreFiles {
    static final String STORE = "store.json";
    static final String INCARNATION = "incarnation";
    static final String SESSION = "session";
    static final String LOCK = "lock";
    /** Exists if the fsync of already acknowledged writes failed. The next start marks all partitions as suspect. */
    static final String UNFORCED = "unforced";

    /** The format version of a store.json that has the {@link ClientAuthMarker}. The fields are those of version 1. */
    private static final int CLIENT_AUTH_FORMAT = 2;

    private StoreFiles() {}

    static Optional<StoreFile> readStore(Disk disk) throws IOException, StoreException {
        return SmallFile.read(disk, STORE, StoreFile.class, CLIENT_AUTH_FORMAT);
    }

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

        boolean clientAuthRequired() {
            return formatVersion == CLIENT_AUTH_FORMAT;
        }

        StoreFile withClientAuthRequired(boolean required) {
            return new StoreFile(
                    required ? CLIENT_AUTH_FORMAT : SmallFile.FORMAT, storeId, clusterId, secret, partitions);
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
