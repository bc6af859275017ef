package io.kvcluster.node.seams;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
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
    private static final int UNAVAILABLE = -1;
    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final int RWF_NOWAIT = 8;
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
            int opened = Libc.open(path);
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
        close(descriptor.getAndSet(UNAVAILABLE));
    }

    private static void close(int file) {
        if (file >= 0) {
            Libc.close(file);
        }
    }

    /** The C functions. A separate class, so that they are linked at the first use instead of at startup. */
    @SuppressWarnings("restricted")
    private static final class Libc {
        private static final Linker LINKER = Linker.nativeLinker();
        private static final boolean SUPPORTED = ADDRESS.byteSize() == Long.BYTES
                && LINKER.defaultLookup().find("preadv2").isPresent();

        private static final MethodHandle OPEN =
                link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
        private static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        private static final MethodHandle PREADV2 =
                link("preadv2", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT));

        private static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
            return SUPPORTED
                    ? LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), type, options)
                    : MethodHandles.empty(type.toMethodType());
        }

        static int open(Path path) {
            try (Arena arena = Arena.ofConfined()) {
                return SUPPORTED
                        ? (int) OPEN.invokeExact(arena.allocateFrom(path.toString()), O_RDONLY_CLOEXEC)
                        : UNAVAILABLE;
            } catch (Throwable failed) {
                throw new IllegalStateException("failed to call open", failed);
            }
        }

        static long readWithoutWaiting(int file, MemorySegment iovec, long position) {
            try {
                return (long) PREADV2.invokeExact(file, iovec.address(), 1, position, RWF_NOWAIT);
            } catch (Throwable failed) {
                throw new IllegalStateException("failed to call preadv2", failed);
            }
        }

        static void close(int file) {
            try {
                int _ = (int) CLOSE.invokeExact(file);
            } catch (Throwable failed) {
                throw new IllegalStateException("failed to call close", failed);
            }
        }
    }
}
