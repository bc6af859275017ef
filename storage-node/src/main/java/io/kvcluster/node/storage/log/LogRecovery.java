package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.storage.log.LogEntry.Header;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import io.kvcluster.node.storage.log.RecoveredLog.Tail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the log directory after a shutdown or crash. Recovery can be interrupted at any point and repeated.
 *
 * <p>A segment is fully durable before its successor gets its final name, so only the last segment has to be scanned:
 * <ol>
 * <li>Delete temporary files and compacted segments. Truncate each sealed segment to the length in its successor's
 * header, or in {@link SegmentGaps} if the successor was compacted.
 * <li>Find the valid and the durable entries of the last segment ({@link ActiveSegmentRecovery}).
 * <li>After a graceful shutdown, continue in that segment. Otherwise copy its tail to a new segment ({@link
 * TailRecovery}).
 * </ol>
 */
public final class LogRecovery {
    /** The log's directory, relative to the data directory. */
    public static final String DIRECTORY = SegmentFile.DIRECTORY;

    private final Disk disk;
    private final LogFormats formats;
    private final long storeId;
    private final int incarnation;
    private final int segmentBytes;
    private final List<Damage> damages = new ArrayList<>();
    private SegmentGaps gaps = new SegmentGaps(List.of());

    /** @param incarnation the store's previous incarnation */
    public LogRecovery(Disk disk, LogFormats formats, long storeId, int incarnation, int segmentBytes) {
        this.disk = disk;
        this.formats = formats;
        this.storeId = storeId;
        this.incarnation = incarnation;
        this.segmentBytes = segmentBytes;
    }

    /** Returns true if the log directory contains a segment. */
    public static boolean hasLog(Disk disk) throws IOException {
        return disk.list(SegmentFile.DIRECTORY).stream().anyMatch(name -> SegmentFile.number(name) > 0);
    }

    private record OpenedSegment(
            SegmentFile segment, @Nullable SegmentHeader header) {}

    /** @param marker the end position of the log, if it was closed gracefully */
    public RecoveredLog recover(Optional<LogEnd> marker) throws IOException, StoreException {
        disk.makeDirectory(SegmentFile.DIRECTORY);
        disk.syncDirectory("");
        gaps = SegmentGaps.read(disk);
        TreeMap<Integer, OpenedSegment> segments = openAll();
        if (segments.isEmpty()) {
            return createFirstSegment();
        }
        removeOrphans(segments);
        List<SealedSegment> sealed = seal(segments);
        OpenedSegment last = segments.lastEntry().getValue();
        ActiveSegmentRecovery found = scan(last, sealed);
        if (marker.isPresent() && matchesCleanMarker(marker.get(), last, found)) {
            return new RecoveredLog(
                    sealed,
                    last.segment,
                    formatOf(segments),
                    found.end(),
                    found.lastLsn(),
                    found.hlcFloor(),
                    true,
                    Tail.NONE,
                    damages,
                    gaps);
        }
        return recoverUnclean(sealed, last, found, formatOf(segments));
    }

    private RecoveredLog createFirstSegment() throws IOException {
        SegmentHeader header = new SegmentHeader(1, storeId, 1, 0, 0, 1, 0, 0, incarnation);
        String temporary = SegmentFile.path(1, SegmentFile.TEMPORARY);
        DiskFile file = disk.create(temporary, segmentBytes);
        file.write(header.encode(), 0);
        file.force();
        return new RecoveredLog(
                List.of(),
                new SegmentFile(1, 1, SegmentFile.publish(disk, file, 1)),
                header.format(),
                SegmentHeader.BYTES,
                0,
                0,
                true,
                Tail.NONE,
                List.of(),
                gaps);
    }

    /**
     * If the last header is damaged, assumes Raft entries but no internal records unless an earlier segment has them. A
     * store with those rejects the members of earlier releases.
     */
    private static int formatOf(TreeMap<Integer, OpenedSegment> segments) {
        int format = segments.lastEntry().getValue().header == null ? LogEntry.INTERNAL_RECORDS_FORMAT - 1 : 1;
        for (OpenedSegment segment : segments.values()) {
            format = Math.max(format, segment.header == null ? 0 : segment.header.format());
        }
        return format;
    }

    private TreeMap<Integer, OpenedSegment> openAll() throws IOException, StoreException {
        TreeMap<Integer, OpenedSegment> segments = new TreeMap<>();
        for (String name : disk.list(SegmentFile.DIRECTORY)) {
            if (name.endsWith(SegmentFile.TEMPORARY)) {
                disk.delete(SegmentFile.DIRECTORY + "/" + name);
            }
            int number = SegmentFile.number(name);
            if (gaps.contains(number)) {
                delete(number);
            } else if (number > 0) {
                segments.put(number, open(number));
            }
        }
        return segments;
    }

    private OpenedSegment open(int number) throws IOException, StoreException {
        DiskFile file = disk.open(SegmentFile.name(number));
        SegmentHeader header = SegmentFile.readHeader(number, file);
        if (header == null) {
            damages.add(new Damage(number, 0, "its header is damaged"));
            long firstLsn = findFirstLsn(number, file);
            return new OpenedSegment(new SegmentFile(number, firstLsn, file), null);
        }
        if (header.storeId() != storeId) {
            throw new StoreException(
                    StoreException.Kind.DAMAGED,
                    SegmentFile.name(number) + " belongs to store " + formatStoreId(header.storeId()) + ", not to "
                            + formatStoreId(storeId) + ": the data directory contains files of two stores");
        }
        return new OpenedSegment(new SegmentFile(number, header.firstLsn(), file), header);
    }

    private static String formatStoreId(long storeId) {
        return HexFormat.of().toHexDigits(storeId);
    }

    /**
     * Finds the first LSN of a segment with a damaged header. Returns 0 if no entry is valid, so that numbering does
     * not continue from this segment.
     */
    private long findFirstLsn(int number, DiskFile file) throws IOException {
        long[] first = {Long.MAX_VALUE};
        scan(number, file, (int) file.length(), head -> {
            if (head.type() != ControlEntryType.BATCH_HEADER) {
                first[0] = Math.min(first[0], head.lsn());
            }
        });
        return first[0] == Long.MAX_VALUE ? 0 : first[0];
    }

    private interface HeaderVisitor {
        void visit(Header head);
    }

    private void scan(int number, DiskFile file, int end, HeaderVisitor visitor) throws IOException {
        new SegmentScan(file, formats.of(number), end).run(new SegmentScan.Visitor() {
            @Override
            public void onEntry(Header head, ByteBuffer buffer, int payloadAt) {
                visitor.visit(head);
            }

            @Override
            public void onCorruptRange(int from, int to) {}
        });
    }

    /**
     * Deletes segments that tail recovery replaced with a copy. They remain if power was lost before their deletion
     * became durable.
     */
    private void removeOrphans(TreeMap<Integer, OpenedSegment> segments) throws IOException {
        for (OpenedSegment copy : List.copyOf(segments.values())) {
            SegmentHeader header = copy.header;
            if (header != null && segments.containsKey(header.number())) {
                for (OpenedSegment orphan :
                        List.copyOf(segments.subMap(header.previous(), false, header.number(), false)
                                .values())) {
                    remove(orphan.segment);
                    segments.remove(orphan.segment.number());
                }
            }
        }
    }

    private void remove(SegmentFile segment) throws IOException {
        segment.file().close();
        delete(segment.number());
    }

    private void delete(int number) throws IOException {
        disk.delete(SegmentFile.name(number));
        disk.delete(SegmentFile.path(number, SegmentIndex.SUFFIX));
    }

    /** Seals every segment except the last. */
    private List<SealedSegment> seal(TreeMap<Integer, OpenedSegment> segments) throws IOException {
        List<SealedSegment> sealed = new ArrayList<>();
        checkPredecessor(0, segments.firstEntry().getValue());
        for (OpenedSegment next : segments.tailMap(segments.firstKey(), false).values()) {
            OpenedSegment ended = segments.lowerEntry(next.segment.number()).getValue();
            checkPredecessor(ended.segment.number(), next);
            sealed.add(seal(ended, next));
        }
        return sealed;
    }

    /**
     * Records damage unless {@code before} is the predecessor that the header names, allowing for compacted segments.
     */
    private void checkPredecessor(int before, OpenedSegment next) {
        if (next.header != null) {
            int named = gaps.presentBefore(next.header.previous());
            if (named != before) {
                damages.add(new Damage(named, 0, "the segment is missing"));
            }
        }
    }

    private SealedSegment seal(OpenedSegment ended, OpenedSegment next) throws IOException {
        int length = (int) ended.segment.file().length();
        SegmentGaps.Gap gap = gaps.after(ended.segment.number());
        int end = length;
        long lastLsn = SealedSegment.UNKNOWN;
        if (next.header != null && next.header.previous() == ended.segment.number()) {
            end = next.header.previousEnd();
            lastLsn = next.header.firstLsn() - 1;
        } else if (gap != null && gap.firstLsn() > 0) {
            end = gap.previousEnd();
            lastLsn = gap.firstLsn() - 1;
        }
        if (length > end) {
            ended.segment.file().truncate(end);
        }
        return new SealedSegment(ended.segment, ended.header != null ? lastLsn : SealedSegment.UNKNOWN, end);
    }

    private ActiveSegmentRecovery scan(OpenedSegment last, List<SealedSegment> before) throws IOException {
        SegmentHeader header = last.header;
        return header == null
                ? scanWithoutHeader(last.segment, before)
                : scan(
                        last.segment,
                        new ActiveSegmentRecovery(header.firstLsn(), header.durableLsn(), header.hlcFloor()));
    }

    /**
     * Continues the LSNs from the preceding segment. A record with a reused LSN would lose against an older record in
     * an index rebuild.
     */
    private ActiveSegmentRecovery scanWithoutHeader(SegmentFile last, List<SealedSegment> before) throws IOException {
        ActiveSegmentRecovery previous = new ActiveSegmentRecovery(1, 0, 0);
        if (!before.isEmpty()) {
            SegmentFile segment = before.getLast().segment();
            scan(segment, previous);
        }
        long lastLsn = Math.max(gaps.lastLsn(), Math.max(previous.lastLsn(), previous.durableLsn()));
        long hlcFloor = Math.max(gaps.hlcFloor(), previous.hlcFloor());
        return scan(last, new ActiveSegmentRecovery(lastLsn + 1, lastLsn, hlcFloor));
    }

    private ActiveSegmentRecovery scan(SegmentFile segment, ActiveSegmentRecovery into) throws IOException {
        DiskFile file = segment.file();
        new SegmentScan(file, formats.of(segment.number()), (int) file.length()).run(into);
        return into;
    }

    private static boolean matchesCleanMarker(LogEnd marker, OpenedSegment last, ActiveSegmentRecovery found) {
        return last.header != null
                && marker.segment() == last.segment.number()
                && marker.lastLsn() == found.lastLsn()
                && marker.end() == found.end()
                && found.isIntact();
    }

    private RecoveredLog recoverUnclean(
            List<SealedSegment> sealed, OpenedSegment last, ActiveSegmentRecovery found, int format)
            throws IOException {
        int number = last.segment.number();
        if (found.missingDurableEntries() > 0) {
            damages.add(new Damage(number, found.missingDurableEntries(), Damage.DURABLE_RECORDS_LOST));
        }
        // Replace a segment that has no durable entries; otherwise each crash would leave an empty file.
        boolean empty =
                found.durableEnd() == SegmentHeader.BYTES && found.missingDurableEntries() == 0 && last.header != null;
        int previous = empty && last.header != null ? last.header.previous() : number;
        int previousEnd = empty && last.header != null ? last.header.previousEnd() : found.durableEnd();
        SegmentHeader header = new SegmentHeader(
                format,
                storeId,
                number + 1,
                previous,
                previousEnd,
                found.durableLsn() + 1,
                found.durableLsn(),
                found.hlcFloor(),
                incarnation);
        TailRecovery.Result copied = TailRecovery.copy(disk, formats, last.segment, found, header, segmentBytes);
        List<SealedSegment> before = new ArrayList<>(sealed);
        if (empty) {
            remove(last.segment);
        } else {
            last.segment.file().truncate(found.durableEnd());
            before.add(new SealedSegment(
                    last.segment,
                    last.header == null ? SealedSegment.UNKNOWN : found.durableLsn(),
                    found.durableEnd()));
        }
        return new RecoveredLog(
                before,
                copied.segment(),
                header.format(),
                copied.position(),
                copied.lastLsn(),
                found.hlcFloor(),
                false,
                new Tail(copied.lastLsn() - found.durableLsn(), found.tailLost()),
                damages,
                gaps);
    }
}
