package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.Optional;

/**
 * The cluster that a store has joined.
 *
 * @param partitions never changes, so it overrides the configured count when a cluster is recreated on retained volumes
 */
public record StoredMembership(String storeId, String clusterId, int partitions) {
    /**
     * Reads it without opening the store. Returns empty if the store never joined a ring or its metadata is invalid.
     * Opening the store reports the cause in the latter case.
     */
    public static Optional<StoredMembership> of(Disk disk) throws IOException {
        try {
            return StoreFiles.readStore(disk)
                    .filter(file -> !file.clusterId().isEmpty())
                    .map(file -> new StoredMembership(file.storeId(), file.clusterId(), file.partitions()));
        } catch (StoreException _) {
            return Optional.empty();
        }
    }
}
