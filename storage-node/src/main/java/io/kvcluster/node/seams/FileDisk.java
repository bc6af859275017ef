package io.kvcluster.node.seams;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link Disk} backed by a file system directory. Files are synced with fdatasync. */
public final class FileDisk implements Disk {
    /**
     * Chunk size for zero-filling. With larger chunks, later small writes and fsyncs to the same range used more CPU
     * time.
     */
    private static final int ZERO_FILL_BYTES = 1 << 17;
    /**
     * A new file is synced at this interval in bytes. One large sync at the end would delay other fsyncs on the disk.
     */
    private static final int FORCE_INTERVAL_BYTES = 1 << 20;

    /** The pause after each sync when a file is created slowly. */
    private static final long FILL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    /** Java cannot open a directory on Windows, whose file system journals the changes of names. */
    private static final boolean SYNCS_DIRECTORIES =
            !System.getProperty("os.name").startsWith("Windows");

    private final Path root;
    private final boolean durable;
    private volatile @Nullable FileStore store;

    /** @param root the data directory; created with its parents if it does not exist */
    public FileDisk(Path root) throws IOException {
        this(root, true);
    }

    private FileDisk(Path root, boolean durable) throws IOException {
        this.root = Files.createDirectories(root.toAbsolutePath()).toRealPath();
        this.durable = durable;
    }

    /** Returns a disk for data that need not survive a crash. It never syncs, and its files are sparse. */
    public static FileDisk scratch(Path root) throws IOException {
        return new FileDisk(root, false);
    }

    /** Resolves a name to a file system path, for libraries that open files themselves. */
    public Path path(String name) {
        Path path = name.isEmpty() ? root : root.resolve(name).normalize();
        if (!path.startsWith(root)) {
            throw new IllegalArgumentException("path " + name + " is outside the data directory");
        }
        return path;
    }

    @Override
    public DiskFile create(String name, long length) throws IOException {
        return createSlowly(name, length, () -> true);
    }

    @Override
    public DiskFile createSlowly(String name, long length, BooleanSupplier urgent) throws IOException {
        return create(name, length, true, urgent);
    }

    @Override
    public DiskFile createUnwritten(String name, long length, BooleanSupplier urgent) throws IOException {
        return create(name, length, false, urgent);
    }

    private DiskFile create(String name, long length, boolean written, BooleanSupplier urgent) throws IOException {
        FileChannel channel = withFileName(
                name,
                () -> FileChannel.open(
                        path(name), StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE));
        OpenFile file = new OpenFile(name, path(name), channel);
        try {
            // Filling also reports why the allocation failed, if the cause is a full disk.
            if (!durable) {
                file.write(ByteBuffer.allocate(length == 0 ? 0 : 1), Math.max(0, length - 1));
            } else if (written || !Libc.allocate(path(name), length)) {
                file.fill(length, urgent);
            }
            return file;
        } catch (IOException failed) {
            file.close();
            Files.deleteIfExists(path(name));
            throw failed;
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new OpenFile(
                name, path(name), FileChannel.open(path(name), StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public boolean exists(String name) {
        return Files.exists(path(name), LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        Path path = path(directory);
        if (!Files.isDirectory(path)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public void makeDirectory(String name) throws IOException {
        withFileName(name, () -> Files.createDirectories(path(name)));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        withFileName(to, () -> Files.move(path(from), path(to), StandardCopyOption.ATOMIC_MOVE));
    }

    @Override
    public void delete(String name) throws IOException {
        Path path = path(name);
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Deque<Path> deepestFirst = new ArrayDeque<>();
        try (Stream<Path> all = Files.walk(path)) {
            all.forEach(deepestFirst::push);
        }
        for (Path each : deepestFirst) {
            Files.deleteIfExists(each);
        }
    }

    @Override
    public void syncDirectory(String name) throws IOException {
        if (!SYNCS_DIRECTORIES) {
            return;
        }
        try (FileChannel directory = FileChannel.open(path(name), StandardOpenOption.READ)) {
            withFileName(name, () -> {
                if (durable) {
                    directory.force(true);
                }
                return directory;
            });
        }
    }

    @Override
    public AutoCloseable lock(String name) throws IOException {
        FileChannel channel = FileChannel.open(path(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException sameProcess) {
            lock = null;
        }
        if (lock == null) {
            channel.close();
            throw new LockedException(
                    "data directory " + root + " is in use: another process holds " + path(name) + "; stop it first");
        }
        return channel;
    }

    @Override
    public long freeBytes() throws IOException {
        return store().getUsableSpace();
    }

    @Override
    public long totalBytes() throws IOException {
        return store().getTotalSpace();
    }

    private FileStore store() throws IOException {
        FileStore known = store;
        if (known == null) {
            known = Files.getFileStore(root); // reads the mount table
            store = known;
        }
        return known;
    }

    private interface Access<T> {
        T run() throws IOException;
    }

    private static <T> T withFileName(String name, Access<T> access) throws IOException {
        try {
            return access.run();
        } catch (IOException failed) {
            throw translateException(name, failed);
        }
    }

    /** Adds the file name to an exception and detects a full disk. Java exposes the errno only as message text. */
    static IOException translateException(String name, IOException failed) {
        String message = String.valueOf(failed.getMessage());
        if (message.contains("No space left on device") || message.contains("Disk quota exceeded")) {
            return new DiskFullException(name + ": " + message);
        }
        return failed instanceof NoSuchFileException || failed instanceof FileAlreadyExistsException
                ? failed
                : new IOException(name + ": " + message, failed);
    }

    private record MappedFile(Arena arena, MemorySegment content) implements Mapping {
        @Override
        public ByteBuffer slice(long position, int length) {
            return content.asSlice(position, length).asByteBuffer();
        }

        @Override
        public void close() {
            arena.close();
        }
    }

    private final class OpenFile implements DiskFile {
        private final String name;
        private final FileChannel channel;
        private final PageCacheReader pageCache;

        private OpenFile(String name, Path path, FileChannel channel) {
            this.pageCache = new PageCacheReader(path);
            this.name = name;
            this.channel = channel;
        }

        private void fill(long length, BooleanSupplier urgent) throws IOException {
            ByteBuffer zeroes = ByteBuffer.allocateDirect((int) Math.min(length, ZERO_FILL_BYTES));
            for (long at = 0; at < length; ) {
                zeroes.clear().limit((int) Math.min(length - at, zeroes.capacity()));
                at += zeroes.remaining();
                write(zeroes, at - zeroes.remaining());
                if (at % FORCE_INTERVAL_BYTES == 0) {
                    force();
                    if (!urgent.getAsBoolean()) {
                        LockSupport.parkNanos(FILL_PAUSE_NANOS);
                    }
                }
            }
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            int total = 0;
            try {
                while (into.hasRemaining()) {
                    int read = channel.read(into, position + total);
                    if (read < 0) {
                        break;
                    }
                    total += read;
                }
            } catch (IOException failed) {
                throw translateException(name, failed);
            }
            return total;
        }

        @Override
        public void enableCachedReads() {
            pageCache.open();
        }

        @Override
        public boolean readIfCached(ByteBuffer into, long position) {
            return pageCache.read(into, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            try {
                long at = position;
                while (from.hasRemaining()) {
                    at += channel.write(from, at);
                }
            } catch (IOException failed) {
                throw translateException(name, failed);
            }
        }

        @Override
        public void force() throws IOException {
            try {
                if (durable) {
                    channel.force(false);
                }
            } catch (IOException failed) {
                throw translateException(name, failed);
            }
        }

        @Override
        public long length() throws IOException {
            return channel.size();
        }

        @Override
        @SuppressWarnings("MustBeClosedChecker") // The mapping owns the arena, and closes it.
        public Mapping map() throws IOException {
            Arena arena = Arena.ofShared();
            try {
                return new MappedFile(arena, channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena));
            } catch (IOException failed) {
                arena.close();
                throw translateException(name, failed);
            }
        }

        @Override
        public void truncate(long length) throws IOException {
            withFileName(name, () -> channel.truncate(length));
        }

        @Override
        public void close() throws IOException {
            pageCache.close();
            channel.close();
        }
    }
}
