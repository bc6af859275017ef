package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.storage.log.LogEntry.Header;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Copies the valid entries of an unsynced tail to a new segment and syncs them before the store serves requests. They
 * may exist only in the page cache, where a power loss would destroy them.
 *
 * <p>The new segment gets its final name only once it is durable, and its header ends the old segment before the tail,
 * so the switch is atomic. The copies get consecutive LSNs. An acknowledged entry has no hole before it and so keeps
 * its LSN.
 */
final class TailRecovery implements SegmentScan.Visitor {
    private static final int CHUNK = 1 << 20;

    private final DiskFile target;
    private final LogFormat format;
    private final long durableLsn;
    private final long hlcFloor;
    private final CommitBatchBuffer batch;
    private long lastLsn;
    /** The next LSN expected in the old segment if there is no hole. */
    private long expectedLsn;

    private boolean hasHole;
    private long discardedEntries;
    private int position = SegmentHeader.BYTES;

    private TailRecovery(DiskFile target, LogFormat format, long durableLsn, long hlcFloor, int end) {
        this.batch = new CommitBatchBuffer(Math.min(CHUNK, end));
        this.target = target;
        this.format = format;
        this.durableLsn = durableLsn;
        this.hlcFloor = hlcFloor;
        this.lastLsn = durableLsn;
        this.expectedLsn = durableLsn + 1;
        batch.reset(position);
    }

    /** The new active segment, with its write offset and last LSN. */
    record Result(SegmentFile segment, int position, long lastLsn) {}

    /**
     * @param from the old segment
     * @param found the result of scanning it
     * @param header the new segment's header, whose durable LSN is set here
     */
    static Result copy(
            Disk disk,
            LogFormats formats,
            SegmentFile from,
            ActiveSegmentRecovery found,
            SegmentHeader header,
            int segmentBytes)
            throws IOException {
        String temporary = SegmentFile.path(header.number(), SegmentFile.TEMPORARY);
        DiskFile target = disk.create(temporary, Math.max(segmentBytes, bytesNeeded(found)));
        TailRecovery copy = new TailRecovery(
                target, formats.of(header.number()), found.durableLsn(), found.hlcFloor(), found.end());
        new SegmentScan(from.file(), formats.of(from.number()), found.end()).run(copy);
        copy.flush();
        Invariant.check(
                copy.lastLsn - copy.durableLsn + copy.discardedEntries == found.tailEntries(),
                "the log tail must not change during recovery");
        target.write(header.withDurableLsn(copy.lastLsn).encode(), 0);
        target.force();
        DiskFile published = SegmentFile.publish(disk, target, header.number());
        return new Result(new SegmentFile(header.number(), header.firstLsn(), published), copy.position, copy.lastLsn);
    }

    /** Returns the size of the tail plus batch headers: one per chunk, and one per entry larger than a chunk. */
    private static int bytesNeeded(ActiveSegmentRecovery found) {
        int tail = found.end() - found.durableEnd();
        return SegmentHeader.BYTES + tail + CommitBatchBuffer.HEADER_BYTES * (2 + 2 * (tail / CHUNK));
    }

    @Override
    public void onEntry(Header head, ByteBuffer buffer, int payloadAt) throws IOException {
        if (head.type() == ControlEntryType.BATCH_HEADER || head.lsn() <= durableLsn) {
            return;
        }
        hasHole |= head.lsn() != expectedLsn++;
        if (hasHole && head.type().dependsOnEarlierEntries()) {
            discardedEntries++;
            return;
        }
        if (!batch.hasSpaceFor(head.payloadBytes()) && !batch.isEmpty()) {
            flush();
        }
        ByteBuffer payload =
                buffer.duplicate().limit(payloadAt + head.payloadBytes()).position(payloadAt);
        lastLsn++;
        batch.add(format, head, lastLsn, payload);
    }

    @Override
    public void onCorruptRange(int from, int to) {
        // Invalid bytes are discarded, because the old segment ends before the tail.
    }

    private void flush() throws IOException {
        if (!batch.isEmpty()) {
            ByteBuffer bytes = batch.finish(format, durableLsn, hlcFloor);
            int length = bytes.remaining();
            target.write(bytes, position);
            position += length;
            batch.reset(position);
        }
    }
}
