package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The files of an open log: the sealed segments and the active segment, which this class writes and syncs. A segment is
 * fully durable before its successor gets its final name. Owned by the log loop, except for methods marked thread-safe.
 */
final class Segments {
    private final Disk disk;
    private final Clock clock;
    private final LogFormats formats;
    private final long storeId;
    private final int incarnation;
    private final LogMeter meter;
    private final List<SealedSegment> sealed;
    private SegmentFile active;
    private volatile int version;
    private LogFormat format;
    private int position;
    private long length;
    private long writtenLsn;
    private boolean hasUnsyncedData;
    /** The bytes and fsyncs of the active segment since it was opened. */
    private int writtenBytes;

    private int syncs;
    private volatile long durableLsn;
    private volatile Map<Integer, SegmentFile> files = Map.of();

    Segments(Log.Setup setup, RecoveredLog log, LogMeter meter) throws IOException {
        this.disk = setup.environment().disk();
        this.clock = setup.environment().clock();
        this.formats = setup.formats();
        this.storeId = setup.storeId();
        this.incarnation = setup.incarnation();
        this.meter = meter;
        this.sealed = new ArrayList<>(log.sealed());
        this.active = log.active();
        this.length = active.file().length();
        this.version = log.format();
        this.format = formats.of(active.number());
        this.position = log.position();
        this.writtenLsn = log.lastLsn();
        this.durableLsn = log.lastLsn();
        publish();
    }

    private void publish() {
        Map<Integer, SegmentFile> all = new HashMap<>();
        sealed.forEach(each -> all.put(each.number(), each.segment()));
        all.put(active.number(), active);
        files = all;
    }

    /** Returns the segment, or empty if it was removed. Thread-safe. */
    Optional<SegmentFile> file(int number) {
        return Optional.ofNullable(files.get(number));
    }

    /** Returns the highest durable LSN. Thread-safe. */
    long durableLsn() {
        return durableLsn;
    }

    Log.View view() {
        return new Log.View(sealed, new SealedSegment(active, writtenLsn, position));
    }

    int count() {
        return sealed.size() + 1;
    }

    /** Returns the codec of the active segment. */
    LogFormat format() {
        return format;
    }

    /**
     * Returns the format version of the active segment. It accepts entries whose {@link LogEntry#minFormatVersion} is no higher.
     * Thread-safe.
     */
    int version() {
        return version;
    }

    /** Returns the write offset in the active segment. */
    int position() {
        return position;
    }

    /**
     * Returns the file size of the active segment. An earlier run on a smaller disk may have created it below the
     * configured size.
     */
    long length() {
        return length;
    }

    int activeNumber() {
        return active.number();
    }

    /** Returns the highest LSN written, synced or not. */
    long writtenLsn() {
        return writtenLsn;
    }

    /** Returns the mean number of bytes per fsync in the active segment. */
    int bytesPerSync() {
        return writtenBytes / Math.max(1, syncs);
    }

    boolean hasUnsyncedData() {
        return hasUnsyncedData;
    }

    /**
     * Appends an encoded batch without syncing it.
     *
     * @param lastLsn the highest LSN in the batch
     */
    void write(ByteBuffer batch, long lastLsn) throws IOException {
        int length = batch.remaining();
        active.file().write(batch, position);
        position += length;
        writtenBytes += length;
        meter.recordAppend(length);
        writtenLsn = lastLsn;
        hasUnsyncedData = true;
    }

    /** Syncs all written data to disk. */
    void force() throws IOException {
        if (!hasUnsyncedData) {
            return;
        }
        long before = clock.nanos();
        active.file().force();
        syncs++;
        meter.recordFsync(before, clock.nanos());
        hasUnsyncedData = false;
        durableLsn = writtenLsn;
    }

    /** Ends the active segment at {@code end} and disregards the bytes after it. All earlier bytes must be durable. */
    void rollBackTo(int end, long lastLsn) {
        position = end;
        writtenLsn = lastLsn;
        hasUnsyncedData = false;
    }

    /**
     * Seals the active segment, which the caller must have synced, and switches to the next.
     *
     * @param next the preallocated file, still under its temporary name
     * @param minFormatVersion minimum format version of the new segment
     * @return the sealed segment, or null if the disk was full, in which case {@code next} is closed and nothing else
     *     changes
     */
    @Nullable SealedSegment rotate(DiskFile next, int minFormatVersion, long hlcFloor) throws IOException {
        int number = active.number() + 1;
        SegmentHeader header = new SegmentHeader(
                Math.max(version, minFormatVersion),
                storeId,
                number,
                active.number(),
                position,
                writtenLsn + 1,
                durableLsn,
                hlcFloor,
                incarnation);
        try {
            next.write(header.encode(), 0);
            next.force();
        } catch (DiskFullException full) {
            next.close();
            return null;
        }
        DiskFile file = SegmentFile.publish(disk, next, number);
        SealedSegment finished = new SealedSegment(active, writtenLsn, position);
        sealed.add(finished);
        meter.recordSegmentSealed(position);
        active = new SegmentFile(number, writtenLsn + 1, file);
        length = file.length();
        version = header.format();
        format = formats.of(number);
        position = SegmentHeader.BYTES;
        writtenBytes = 0;
        syncs = 0;
        publish();
        return finished;
    }

    /**
     * Removes a sealed segment from the log, so that new readers do not find it.
     *
     * @return the updated gaps, which recovery needs
     */
    SegmentGaps remove(SealedSegment removed, SegmentGaps gaps, long hlcFloor) {
        int index = sealed.indexOf(removed);
        Invariant.check(index >= 0, "the segment to remove must be a sealed segment of this log");
        SegmentGaps now = gaps.with(index == 0 ? null : sealed.get(index - 1), removed, hlcFloor);
        sealed.remove(index);
        meter.recordSegmentRemoved(removed.end());
        publish();
        return now;
    }
}
