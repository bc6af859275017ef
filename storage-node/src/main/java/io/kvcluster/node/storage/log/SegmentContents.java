package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.log.LogEntry.Head;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Tells a visitor what a segment holds: from its index file when that is valid, else from the segment itself. Any thread that may block. */
final class SegmentContents {
    private final Disk disk;
    private final LogFormats formats;

    SegmentContents(Disk disk, LogFormats formats) {
        this.disk = disk;
        this.formats = formats;
    }

    /** What the segment should hold and does not. */
    Optional<Damage> visit(Sealed sealed, EntryVisitor visitor) throws IOException {
        SegmentIndex index = new SegmentIndex(disk, formats, sealed);
        if (index.isValid()) {
            index.visit(visitor);
            return Optional.empty();
        }
        return scan(sealed, visitor);
    }

    /** As {@link #visit} for a visitor of {@link EntryType#counted} entries alone: most segments have none, and their index files say so. */
    Optional<Damage> visitCounted(Sealed sealed, EntryVisitor visitor) throws IOException {
        return new SegmentIndex(disk, formats, sealed).counted().orElse(1) > 0
                ? visit(sealed, visitor)
                : Optional.empty();
    }

    /**
     * Writes the segment's index file, unless entries are missing: an index without them would hide the damage. Gives back the
     * space that was allocated beyond the segment's end.
     */
    Optional<Damage> index(Sealed sealed) throws IOException {
        if (new SegmentIndex(disk, formats, sealed).counted().isPresent()) {
            return Optional.empty();
        }
        try (SegmentIndex.Writer writer = new SegmentIndex.Writer(disk, sealed)) {
            Optional<Damage> damage = scan(sealed, writer);
            if (damage.isEmpty() && sealed.lastLsn() != Sealed.UNKNOWN) {
                writer.finish();
            }
            if (sealed.segment().file().length() > sealed.end()) {
                sealed.segment().file().truncate(sealed.end());
            }
            return damage;
        }
    }

    Optional<Damage> scan(Sealed sealed, EntryVisitor visitor) throws IOException {
        SegmentFile segment = sealed.segment();
        LogFormat format = formats.of(segment.number());
        Telling telling = new Telling(format, segment.firstLsn(), sealed.lastLsn(), visitor);
        new SegmentScan(segment.file(), format, sealed.end()).run(telling);
        if (sealed.lastLsn() == Sealed.UNKNOWN) {
            return Optional.empty();
        }
        long missing = sealed.lastLsn() - segment.firstLsn() + 1 - telling.found;
        return missing == 0
                ? Optional.empty()
                : Optional.of(new Damage(segment.number(), missing, Damage.DURABLE_NOT_VALID));
    }

    private static final class Telling implements SegmentScan.Visitor {
        private final LogFormat format;
        private final long firstLsn;
        private final long lastLsn;
        private final EntryVisitor visitor;
        private long found;

        private Telling(LogFormat format, long firstLsn, long lastLsn, EntryVisitor visitor) {
            this.format = format;
            this.firstLsn = firstLsn;
            this.lastLsn = lastLsn;
            this.visitor = visitor;
        }

        @Override
        public void found(Head head, ByteBuffer buffer, int payloadAt) throws IOException {
            if (head.type() == LogMark.GROUP) {
                return;
            }
            if (lastLsn != Sealed.UNKNOWN && head.lsn() >= firstLsn && head.lsn() <= lastLsn) {
                found++;
            }
            StoredEntry entry = format.entry(head, buffer, payloadAt);
            IndexedEntry indexed = entry.type().index(entry);
            if (indexed != null) {
                visitor.visit(indexed);
            }
        }

        @Override
        public void invalid(int from, int to) {
            // Known by the LSNs that are missing.
        }
    }
}
