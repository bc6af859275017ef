package io.kvcluster.node.seams;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A data directory. Names are relative and use '/' as the separator. File content is durable only after {@link
 * DiskFile#force}, and a directory entry only after {@link #syncDirectory}. The simulation discards everything else on
 * power loss.
 */
public interface Disk {
    /**
     * Creates a preallocated, zero-filled file of the given length. Fails if the file exists.
     *
     * @throws DiskFullException if there is not enough space; no file is left behind
     */
    DiskFile create(String name, long length) throws IOException;

    /**
     * Like {@link #create}, but may take seconds in order not to delay other writes.
     *
     * @param urgent polled meanwhile; true asks for full speed
     */
    default DiskFile createSlowly(String name, long length, BooleanSupplier urgent) throws IOException {
        return create(name, length);
    }

    /**
     * Like {@link #createSlowly}, but does not write the zeros if the file system can allocate space without that. Each fsync of
     * new content must then commit file metadata too.
     */
    default DiskFile createUnwritten(String name, long length, BooleanSupplier urgent) throws IOException {
        return createSlowly(name, length, urgent);
    }

    DiskFile open(String name) throws IOException;

    boolean exists(String name) throws IOException;

    /** Returns the sorted names in a directory, or an empty list if it does not exist. */
    List<String> list(String directory) throws IOException;

    void makeDirectory(String name) throws IOException;

    /** Renames a file, replacing {@code to} if it exists. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file, or a directory recursively. Does nothing if it does not exist. */
    void delete(String name) throws IOException;

    void syncDirectory(String name) throws IOException;

    /**
     * Locks the data directory until the result is closed.
     *
     * @throws LockedException if the lock is already held; the message names the lock file
     */
    AutoCloseable lock(String name) throws IOException;

    long freeBytes() throws IOException;

    long totalBytes() throws IOException;

    /**
     * The content of a memory-mapped file. Thread-safe. An I/O error during an access throws {@link InternalError}.
     *
     * <p><b>Must</b>: read a slice only with its {@code get} methods. In other intrinsics, such as checksums and
     * {@code mismatch}, an I/O error crashes the JVM.
     */
    interface Mapping extends AutoCloseable {
        ByteBuffer slice(long position, int length);

        /**
         * Call before using data from a slice. After an I/O error, compiled code continues with arbitrary data, and the
         * JVM throws only at a later point, such as the return from a native method.
         */
        static void throwPendingError() {
            boolean _ = Thread.holdsLock(Mapping.class); // a cheap native method
        }

        /** Unmaps the file. Its slices must not be used any more. */
        @Override
        void close();
    }

    /** A file with positional access, so that several threads can read concurrently. */
    interface DiskFile extends AutoCloseable {
        /** Copying more than this would delay an event loop. */
        int MAX_CACHED_READ_BYTES = 16 << 10;

        /** Reads until the buffer is full or the file ends. Returns the number of bytes read. */
        int read(ByteBuffer into, long position) throws IOException;

        /** Prepares for {@link #readIfCached}. Blocks. The file must still have the name under which it was opened. */
        default void enableCachedReads() {}

        /** Fills the buffer if that needs no disk access. Otherwise returns false and leaves it unchanged. Never blocks. */
        default boolean readIfCached(ByteBuffer into, long position) {
            return false;
        }

        /** Writes the entire buffer. */
        void write(ByteBuffer from, long position) throws IOException;

        /** Makes the content durable (fsync). After an exception, its durability is unknown. */
        void force() throws IOException;

        long length() throws IOException;

        void truncate(long length) throws IOException;

        /** Maps the whole file for reading. The file must not change afterwards. The mapping outlives {@link #close}. */
        Mapping map() throws IOException;

        @Override
        void close() throws IOException;
    }
}
