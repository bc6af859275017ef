package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.log.LogEntry.Header;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Lists the entries of a segment from its index file, or by scanning the segment if that file is missing or invalid.
 * Thread-safe; methods block.
 */
final class SegmentContents {
    private final Disk disk;
    private final LogFormats formats;

    SegmentContents(Disk disk, LogFormats formats) {
        this.disk = disk;
        this.formats = formats;
    }

    /** Visits the indexed entries and returns the damage found, if any. */
    Optional<Damage> visit(SealedSegment sealed, EntryVisitor visitor) throws IOException {
        SegmentIndex index = new SegmentIndex(disk, formats, sealed);
        if (index.isValid()) {
            index.visit(visitor);
            return Optional.empty();
        }
        return scan(sealed, visitor);
    }

    /**
     * Like {@link #visit}, but skips the segment if its index file shows that it has no {@link EntryType#isCountedInIndex}
     * entries.
     */
    Optional<Damage> visitCounted(SealedSegment sealed, EntryVisitor visitor) throws IOException {
        return new SegmentIndex(disk, formats, sealed).countedEntries().orElse(1) > 0
                ? visit(sealed, visitor)
                : Optional.empty();
    }

    /**
     * Writes the segment's index file and truncates the segment's unused preallocated space. Writes no index file if
     * entries are missing, because it would hide the damage.
     *
     * @param lowOnSpace omits the index file, which can be almost as large as the segment. <b>Must</b>: it may not use
     *     the space that deletes leave for compaction.
     */
    Optional<Damage> index(SealedSegment sealed, boolean lowOnSpace) throws IOException {
        if (new SegmentIndex(disk, formats, sealed).countedEntries().isPresent()) {
            return Optional.empty();
        }
        Optional<Damage> damage = lowOnSpace ? scan(sealed, _ -> {}) : writeIndexFile(sealed);
        if (sealed.segment().file().length() > sealed.end()) {
            sealed.segment().file().truncate(sealed.end());
        }
        return damage;
    }

    private Optional<Damage> writeIndexFile(SealedSegment sealed) throws IOException {
        try (SegmentIndex.Writer writer = new SegmentIndex.Writer(disk, sealed)) {
            Optional<Damage> damage = scan(sealed, writer);
            if (damage.isEmpty() && sealed.lastLsn() != SealedSegment.UNKNOWN) {
                writer.finish();
            }
            return damage;
        }
    }

    Optional<Damage> scan(SealedSegment sealed, EntryVisitor visitor) throws IOException {
        SegmentFile segment = sealed.segment();
        LogFormat format = formats.of(segment.number());
        IndexingVisitor indexing = new IndexingVisitor(format, segment.firstLsn(), sealed.lastLsn(), visitor);
        new SegmentScan(segment.file(), format, sealed.end()).run(indexing);
        if (sealed.lastLsn() == SealedSegment.UNKNOWN) {
            return Optional.empty();
        }
        long missing = sealed.lastLsn() - segment.firstLsn() + 1 - indexing.found;
        return missing == 0
                ? Optional.empty()
                : Optional.of(new Damage(segment.number(), missing, Damage.DURABLE_RECORDS_LOST));
    }

    private static final class IndexingVisitor implements SegmentScan.Visitor {
        private final LogFormat format;
        private final long firstLsn;
        private final long lastLsn;
        private final EntryVisitor visitor;
        private long found;

        private IndexingVisitor(LogFormat format, long firstLsn, long lastLsn, EntryVisitor visitor) {
            this.format = format;
            this.firstLsn = firstLsn;
            this.lastLsn = lastLsn;
            this.visitor = visitor;
        }

        @Override
        public void onEntry(Header head, ByteBuffer buffer, int payloadAt) throws IOException {
            if (head.type() == ControlEntryType.BATCH_HEADER) {
                return;
            }
            if (lastLsn != SealedSegment.UNKNOWN && head.lsn() >= firstLsn && head.lsn() <= lastLsn) {
                found++;
            }
            StoredEntry entry = format.decodeEntry(head, buffer, payloadAt);
            IndexedEntry indexed = entry.type().index(entry);
            if (indexed != null) {
                visitor.visit(indexed);
            }
        }

        @Override
        public void onCorruptRange(int from, int to) {
            // Damage is detected from the missing LSNs.
        }
    }
}
