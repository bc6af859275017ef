package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.storage.log.LogEntry.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads entries by location and verifies their checksums. Thread-safe; reads block. */
public final class LogReader {
    private final LogFormats formats;
    private final Segments segments;

    LogReader(LogFormats formats, Segments segments) {
        this.formats = formats;
        this.segments = segments;
    }

    /** The result of a read. */
    public sealed interface ReadOutcome permits StoredEntry, Corrupt, Gone {}

    /** The entry could not be read or failed verification. */
    public record Corrupt(String why) implements ReadOutcome {
        public static Corrupt at(Location at, String why) {
            return new Corrupt("record at " + at + ": " + why);
        }
    }

    /** Compaction removed the segment. If the entry was live, it has a new location. */
    public record Gone() implements ReadOutcome {}

    /** Reads the entry into a buffer of its own. */
    public ReadOutcome read(Location at) {
        Optional<SegmentFile> segment = segments.file(at.segment());
        if (segment.isEmpty() || !segment.get().readers().tryAcquire()) {
            return new Gone();
        }
        try {
            return read(segment.get(), at);
        } finally {
            segment.get().readers().release();
        }
    }

    /** Returns a small entry if it is in the page cache and intact, or else null. Never blocks. */
    public @Nullable StoredEntry readIfCached(Location at) {
        Optional<SegmentFile> segment = segments.file(at.segment());
        if (at.length() > DiskFile.MAX_CACHED_READ_BYTES
                || segment.isEmpty()
                || !segment.get().readers().tryAcquire()) {
            return null;
        }
        try {
            ByteBuffer buffer = ByteBuffer.allocate(at.length());
            return segment.get().file().readIfCached(buffer, at.offset())
                            && decode(buffer, at) instanceof StoredEntry entry
                    ? entry
                    : null;
        } finally {
            segment.get().readers().release();
        }
    }

    private ReadOutcome read(SegmentFile segment, Location at) {
        segment.file().enableCachedReads();
        ByteBuffer buffer = ByteBuffer.allocate(at.length());
        try {
            int read = segment.file().read(buffer, at.offset());
            if (read < at.length()) {
                return Corrupt.at(at, "the segment is truncated; only " + read + " bytes could be read");
            }
        } catch (IOException failed) {
            return Corrupt.at(at, failed.toString());
        }
        return decode(buffer, at);
    }

    private ReadOutcome decode(ByteBuffer buffer, Location at) {
        LogFormat format = formats.of(at.segment());
        Header head = format.verifyHeader(buffer, 0, at.offset(), at.length());
        return head == null
                ? Corrupt.at(at, "checksum mismatch")
                : format.decodeEntry(head, buffer, LogFormat.HEADER_BYTES);
    }
}
