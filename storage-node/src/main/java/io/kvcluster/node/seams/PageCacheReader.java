package io.kvcluster.node.seams;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads from a file only if the data is in the page cache, with Linux's {@code preadv2(RWF_NOWAIT)}. The JDK has no such
 * read, so this class opens its own descriptor. Every read misses on other systems, and on file systems without support.
 * Thread-safe.
 */
final class PageCacheReader {
    private static final int MAX_BYTES = Disk.DiskFile.MAX_CACHED_READ_BYTES;
    private static final int NOT_OPENED = -2;
    private static final int IOVEC_BYTES = 16;

    /** An iovec, followed by its buffer. */
    private static final ThreadLocal<MemorySegment> BUFFER =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(IOVEC_BYTES + MAX_BYTES, IOVEC_BYTES));

    private final Path path;
    private final AtomicInteger descriptor = new AtomicInteger(NOT_OPENED);

    PageCacheReader(Path path) {
        this.path = path;
    }

    /** Opens the file, unless that was already tried. Blocks, and the first call of the process links the C functions. */
    void open() {
        if (descriptor.get() == NOT_OPENED) {
            int opened = Libc.openForReading(path);
            if (!descriptor.compareAndSet(NOT_OPENED, opened)) {
                close(opened);
            }
        }
    }

    /** Fills the buffer and returns true, or leaves it unchanged and returns false. */
    boolean read(ByteBuffer into, long position) {
        int file = descriptor.get();
        int length = into.remaining();
        if (file < 0 || length > MAX_BYTES) {
            return false;
        }
        MemorySegment buffer = BUFFER.get();
        buffer.set(JAVA_LONG, 0, buffer.address() + IOVEC_BYTES);
        buffer.set(JAVA_LONG, Long.BYTES, length);
        if (Libc.readWithoutWaiting(file, buffer, position) != length) {
            return false;
        }
        into.put(buffer.asSlice(IOVEC_BYTES, length).asByteBuffer());
        return true;
    }

    void close() {
        close(descriptor.getAndSet(Libc.UNAVAILABLE));
    }

    private static void close(int file) {
        if (file >= 0) {
            Libc.close(file);
        }
    }
}
