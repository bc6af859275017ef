package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.StoreFiles.StoreFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.OptionalInt;

/**
 * Reads the partition count with which a store was created. The count never changes, so it overrides the configured one
 * when a cluster is recreated on retained volumes.
 */
public final class StoredPartitions {
    private StoredPartitions() {}

    /**
     * Returns the count, or empty if the store never joined a ring or its metadata is invalid. Opening the store
     * reports the cause in the latter case.
     */
    public static OptionalInt of(Disk disk) throws IOException {
        try {
            return StoreFiles.readStore(disk).stream()
                    .filter(file -> !file.clusterId().isEmpty())
                    .mapToInt(StoreFile::partitions)
                    .findFirst();
        } catch (StoreException _) {
            return OptionalInt.empty();
        }
    }
}
