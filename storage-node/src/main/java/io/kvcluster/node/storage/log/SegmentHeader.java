package io.kvcluster.node.storage.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The first page of a segment. It is durable before the segment gets its final name. It also seals the preceding
 * segment: bytes after {@code previousEnd} are not part of the log.
 *
 * @param format the format version that the entries need, 1..{@link #FORMAT}; never lower than the preceding segment's
 * @param previous number of the preceding segment, or 0 for the first
 * @param previousEnd number of valid bytes in the preceding segment
 * @param firstLsn the lowest LSN that the segment may hold
 * @param durableLsn the highest durable LSN when the segment got its final name
 * @param hlcFloor the highest HLC timestamp reserved or written before this segment
 */
record SegmentHeader(
        int format,
        long storeId,
        int number,
        int previous,
        int previousEnd,
        long firstLsn,
        long durableLsn,
        long hlcFloor,
        int incarnation) {
    static final int BYTES = 4096;
    /** The highest format version that this software reads. Version 2 added Raft entries. */
    static final int FORMAT = LogEntry.SHARED_LOGS_FORMAT;

    private static final long MAGIC = 0x4b56_4c4f_4753_4547L; // "KVLOGSEG"
    private static final int FIELDS = 64;

    SegmentHeader withDurableLsn(long lsn) {
        return new SegmentHeader(format, storeId, number, previous, previousEnd, firstLsn, lsn, hlcFloor, incarnation);
    }

    ByteBuffer encode() {
        ByteBuffer page = ByteBuffer.allocate(BYTES);
        page.putLong(MAGIC)
                .putInt(format)
                .putLong(storeId)
                .putInt(number)
                .putInt(previous)
                .putInt(previousEnd);
        page.putLong(firstLsn).putLong(durableLsn).putLong(hlcFloor).putInt(incarnation);
        page.putInt(crc(page));
        return page.clear();
    }

    /**
     * Returns the header, or null if the page is damaged.
     *
     * @throws StoreException if the format version is too new
     */
    static @Nullable SegmentHeader decode(ByteBuffer page, String name) throws StoreException {
        if (page.remaining() < BYTES || page.getLong() != MAGIC) {
            return null;
        }
        SegmentHeader header = new SegmentHeader(
                page.getInt(),
                page.getLong(),
                page.getInt(),
                page.getInt(),
                page.getInt(),
                page.getLong(),
                page.getLong(),
                page.getLong(),
                page.getInt());
        int expected = crc(page);
        if (page.getInt() != expected) {
            return null;
        }
        if (header.format > FORMAT) {
            throw StoreException.newerFormat(name, header.format, FORMAT);
        }
        return header;
    }

    /** Returns the checksum of the bytes before the buffer's position. */
    private static int crc(ByteBuffer page) {
        CRC32C crc = new CRC32C();
        crc.update(page.duplicate().flip());
        Invariant.check(page.position() < FIELDS, "the segment header fields must fit in their reserved bytes");
        return (int) crc.getValue();
    }
}
