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
import java.nio.file.Path;

/** The file functions of Linux that the JDK lacks. They are linked at the first use, which blocks. On other systems, no file opens. */
@SuppressWarnings("restricted")
final class Libc {

    static final int UNAVAILABLE = -1;

    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final int O_WRONLY_CLOEXEC = 0x80001;
    private static final int RWF_NOWAIT = 8;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final boolean SUPPORTED = ADDRESS.byteSize() == Long.BYTES
            && LINKER.defaultLookup().find("preadv2").isPresent();
    private static final MethodHandle OPEN =
            link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
    private static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle PREADV2 =
            link("preadv2", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT));
    private static final MethodHandle FALLOCATE =
            link("fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));

    private Libc() {}

    private static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
        return SUPPORTED
                ? LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), type, options)
                : MethodHandles.empty(type.toMethodType());
    }

    /** Returns a file descriptor, or {@link #UNAVAILABLE}. */
    static int openForReading(Path path) {
        return open(path, O_RDONLY_CLOEXEC);
    }

    private static int open(Path path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            return SUPPORTED ? (int) OPEN.invokeExact(arena.allocateFrom(path.toString()), flags) : UNAVAILABLE;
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

    /** Extends the file with blocks that read as zeros, without writing them. Returns false if that fails for any reason. */
    static boolean allocate(Path path, long length) {
        int file = open(path, O_WRONLY_CLOEXEC);
        try {
            return file >= 0 && (int) FALLOCATE.invokeExact(file, 0, 0L, length) == 0;
        } catch (Throwable failed) {
            throw new IllegalStateException("failed to call fallocate", failed);
        } finally {
            close(file);
        }
    }

    /** Ignores a negative descriptor. */
    static void close(int file) {
        try {
            int _ = file < 0 ? 0 : (int) CLOSE.invokeExact(file);
        } catch (Throwable failed) {
            throw new IllegalStateException("failed to call close", failed);
        }
    }
}
