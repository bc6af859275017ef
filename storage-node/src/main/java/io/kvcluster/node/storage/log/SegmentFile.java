package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An open segment file.
 *
 * @param firstLsn LSN of the first entry, or the next LSN if the segment is empty
 * @param readers the reference count that delays deletion
 */
record SegmentFile(int number, long firstLsn, DiskFile file, ReferenceCount readers) {
    static final String DIRECTORY = "log";
    static final String SUFFIX = ".seg";
    static final String TEMPORARY = ".tmp";

    SegmentFile(int number, long firstLsn, DiskFile file) {
        this(number, firstLsn, file, new ReferenceCount());
    }

    /** Counts the references to a segment, which is deleted when none is left. Thread-safe. */
    static final class ReferenceCount {
        /** Starts at 1 for the log's own reference. */
        private final AtomicInteger references = new AtomicInteger(1);

        private volatile Runnable onReleased = () -> {};

        /** Acquires a reference, to be released with {@link #release}. Returns false if the segment was removed. */
        boolean tryAcquire() {
            return references.getAndUpdate(now -> now == 0 ? 0 : now + 1) > 0;
        }

        void release() {
            if (references.decrementAndGet() == 0) {
                onReleased.run();
            }
        }

        /**
         * Releases the log's own reference; call once. {@code then} runs on the thread that releases the last
         * reference.
         */
        void retire(Runnable then) {
            onReleased = then;
            release();
        }
    }

    static String name(int number) {
        return path(number, SUFFIX);
    }

    static String path(int number, String suffix) {
        return DIRECTORY + "/" + String.format(Locale.ROOT, "%08x", number) + suffix;
    }

    /** Returns the segment number in a file name, or -1 if the file is not a segment. */
    static int number(String fileName) {
        return fileName.matches("[0-9a-f]{8}\\.seg") ? Integer.parseUnsignedInt(fileName.substring(0, 8), 16) : -1;
    }

    static @Nullable SegmentHeader readHeader(int number, DiskFile file) throws IOException, StoreException {
        ByteBuffer page = ByteBuffer.allocate(SegmentHeader.BYTES);
        file.read(page, 0);
        SegmentHeader header = SegmentHeader.decode(page.flip(), name(number));
        return header != null && header.number() == number ? header : null;
    }

    /**
     * Durably renames a synced temporary file to its final name, which makes it part of the log.
     *
     * @return the file, reopened under that name as {@link DiskFile#enableCachedReads} requires
     */
    static DiskFile publish(Disk disk, DiskFile temporary, int number) throws IOException {
        temporary.close();
        disk.rename(path(number, TEMPORARY), name(number));
        disk.syncDirectory(DIRECTORY);
        return disk.open(name(number));
    }
}
