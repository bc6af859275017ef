package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.StoreFiles.StoreFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;

/**
 * Records in store.json that the node requires client authentication. The marker is format version 2 of that file.
 *
 * @see Store#saveClientAuthMarker
 */
public final class ClientAuthMarker {
    private ClientAuthMarker() {}

    /**
     * Reads the marker without opening the store. Returns false if there is no store or its metadata is invalid. Opening
     * the store fails in the latter case.
     */
    public static boolean isSet(Disk disk) throws IOException {
        try {
            return StoreFiles.readStore(disk)
                    .filter(StoreFile::clientAuthRequired)
                    .isPresent();
        } catch (StoreException _) {
            return false;
        }
    }
}
