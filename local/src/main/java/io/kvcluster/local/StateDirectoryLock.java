package io.kvcluster.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Ensures that only one local cluster uses a state directory, and that other users cannot read it. The operating system
 * releases the lock when the process exits.
 */
record StateDirectoryLock(FileChannel channel) implements AutoCloseable {
    private static final int STICKY_BIT = 01000;

    /** @throws LocalException if this or another process already holds the lock, or the directory is shared */
    static StateDirectoryLock acquire(Path folder) throws IOException {
        makePrivate(Files.createDirectories(folder));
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

    /** The directory contains the Secrets and the volumes. */
    private static void makePrivate(Path folder) throws IOException {
        String remedy = "Choose a directory of your own with --dir DIR.";
        if (((int) Files.getAttribute(folder, "unix:mode") & STICKY_BIT) != 0) {
            throw new LocalException("the state directory " + folder + " is shared with other users. " + remedy);
        }
        try {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        } catch (FileSystemException e) {
            throw new LocalException("cannot make the state directory private: " + e.getMessage() + ". " + remedy, e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
