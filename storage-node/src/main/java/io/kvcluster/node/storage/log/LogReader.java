package io.kvcluster.node.storage.log;

import io.kvcluster.node.storage.log.LogEntry.Head;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads entries by location and verifies their checksums. Thread-safe; reads block. */
public final class LogReader {
    private final LogFormats formats;
    private final Segments segments;

    LogReader(LogFormats formats, Segments segments) {
        this.formats = formats;
        this.segments = segments;
    }

    /** The result of a read. */
    public sealed interface Found permits StoredEntry, Corrupt, Gone {}

    /** The entry could not be read or failed verification. */
    public record Corrupt(String why) implements Found {
        public static Corrupt at(Location at, String why) {
            return new Corrupt("record at " + at + ": " + why);
        }
    }

    /** Compaction removed the segment. If the entry was live, it has a new location. */
    public record Gone() implements Found {}

    /** Reads the entry into a buffer of its own. */
    public Found read(Location at) {
        Optional<SegmentFile> segment = segments.file(at.segment());
        if (segment.isEmpty() || !segment.get().readers().enter()) {
            return new Gone();
        }
        try {
            return read(segment.get(), at);
        } finally {
            segment.get().readers().leave();
        }
    }

    private Found read(SegmentFile segment, Location at) {
        ByteBuffer buffer = ByteBuffer.allocate(at.length());
        try {
            int read = segment.file().read(buffer, at.offset());
            if (read < at.length()) {
                return Corrupt.at(at, "the segment is truncated; only " + read + " bytes could be read");
            }
        } catch (IOException failed) {
            return Corrupt.at(at, failed.toString());
        }
        LogFormat format = formats.of(at.segment());
        Head head = format.read(buffer, 0, at.offset(), at.length());
        return head == null ? Corrupt.at(at, "checksum mismatch") : format.entry(head, buffer, LogFormat.HEADER);
    }
}
