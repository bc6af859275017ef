package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Retires a store that is not a member of the ring. All files except the lock move to retired/STOREID, which frees the
 * directory for a new store. An intent file is written first, so that the next start completes an interrupted
 * retirement.
 */
final class Retirement {
    static final String DIRECTORY = "retired";
    private static final String INTENT = "retiring";

    private Retirement() {}

    /** @param storeId 16 hex digits */
    record Intent(String storeId) {}

    /** The store must be closed, and the caller must hold its lock. */
    static void retire(Disk disk, String storeId) throws IOException {
        SmallFile.write(disk, INTENT, new Intent(storeId));
        move(disk, storeId);
    }

    static void finishInterrupted(Disk disk) throws IOException, StoreException {
        Optional<Intent> intent = SmallFile.read(disk, INTENT, Intent.class);
        if (intent.isPresent()) {
            move(disk, intent.get().storeId);
        }
    }

    private static void move(Disk disk, String storeId) throws IOException {
        String target = DIRECTORY + "/" + storeId;
        disk.makeDirectory(target);
        disk.syncDirectory("");
        disk.syncDirectory(DIRECTORY);
        for (String name : disk.list("")) {
            if (!List.of(StoreFiles.LOCK, DIRECTORY, INTENT).contains(name)) {
                disk.rename(name, target + "/" + name);
            }
        }
        disk.syncDirectory(target);
        SmallFile.delete(disk, INTENT);
    }

    static List<String> retired(Disk disk) throws IOException {
        return disk.list(DIRECTORY);
    }
}
