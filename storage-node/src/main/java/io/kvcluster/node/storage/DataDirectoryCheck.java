package io.kvcluster.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Explains why a directory that a user has chosen cannot hold a store, before anything is written to it. */
public final class DataDirectoryCheck {
    private DataDirectoryCheck() {}

    /** @throws IOException if the directory cannot be written or created, or has files that are not those of a store */
    public static void require(Path directory) throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            throw new IOException(existing + " is not a directory; set KV_DATA_DIR to an empty directory");
        }
        requireWritable(existing);
        if (Files.exists(directory.resolve(StoreFiles.STORE))) {
            requireWritable(directory.resolve(StoreFiles.STORE));
        } else if (Files.exists(directory)) {
            requireNoOtherFiles(directory);
        }
    }

    private static void requireWritable(Path path) throws IOException {
        if (!Files.isWritable(path)) {
            throw new IOException(
                    path.toAbsolutePath() + " is read-only, or belongs to another user than the node's. Its owner is "
                            + Files.getOwner(path).getName()
                            + ". Mount the volume for writing, and change its owner or run the node as that user; the image's user is 65532");
        }
    }

    /** A new volume can have hidden files, and a first start that was interrupted leaves the lock and a partial store.json. */
    private static void requireNoOtherFiles(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            List<String> others = entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.startsWith(".")
                            && !name.startsWith(StoreFiles.STORE)
                            && !List.of(StoreFiles.LOCK, "lost+found").contains(name))
                    .sorted()
                    .limit(3)
                    .toList();
            if (!others.isEmpty()) {
                throw new IOException(
                        directory.toAbsolutePath() + " has no " + StoreFiles.STORE + ", but other files, such as "
                                + String.join(", ", others) + "; set KV_DATA_DIR to an empty directory");
            }
        }
    }
}
