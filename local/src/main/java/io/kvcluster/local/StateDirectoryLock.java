package io.kvcluster.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Ensures that only one local cluster uses a state directory. The operating system releases the lock when the process
 * exits.
 */
record StateDirectoryLock(FileChannel channel) implements AutoCloseable {
    /** @throws LocalException if this or another process already holds the lock */
    static StateDirectoryLock acquire(Path folder) throws IOException {
        Files.createDirectories(folder);
        FileChannel channel =
                FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return new StateDirectoryLock(channel);
            }
        } catch (OverlappingFileLockException e) {
            // This process holds the lock; the exception below reports it.
        }
        channel.close();
        throw new LocalException("a local cluster is already running in " + folder
                + ". Stop it with \"kv local down\", or choose another state directory with --dir DIR.");
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
