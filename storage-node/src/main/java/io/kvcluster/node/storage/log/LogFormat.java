package io.kvcluster.node.storage.log;

import io.kvcluster.node.storage.log.LogEntry.Header;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and validates the entries of one segment. Entries are big-endian and aligned to 8 bytes:
 * <pre>
 *  0 u32 CRC32C of (seed, offset, bytes 4..)
 *  4 u32 payload length
 *  8 u8  type
 *  9 u8  zero
 * 10 u16 mark (derived from the seed)
 * 12 u32 partition
 * 16 u64 LSN
 * 24 u64 HLC timestamp
 * 32     payload, zero-padded to a multiple of 8
 * </pre>
 *
 * <p>After a corrupt page, recovery searches for the next valid entry. It must not accept a client value that looks
 * like an entry, or bytes from another segment or offset. The seed therefore differs per segment and derives from a
 * secret chosen when the store was created, and the CRC covers the offset.
 */
final class LogFormat {
    static final int HEADER_BYTES = 32;
    static final int ALIGN = 8;
    /** Upper bound on the size of an entry, regardless of the segment size. */
    static final int MAX_ENTRY_BYTES = 32 << 20;

    private static final int CRC_AT = 0;
    private static final int LENGTH_AT = 4;
    private static final int TYPE_AT = 8;
    private static final int MARK_AT = 10;
    private static final int PARTITION_AT = 12;
    private static final int LSN_AT = 16;
    private static final int HLC_AT = 24;

    private final LogFormats formats;
    private final int segment;
    private final long seed;
    private final short mark;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer prefix = ByteBuffer.allocate(16);

    LogFormat(LogFormats formats, long secret, int segment) {
        this.formats = formats;
        this.segment = segment;
        this.seed = mix(secret + segment * 0x9E3779B97F4A7C15L);
        this.mark = (short) mix(seed);
    }

    /** Returns the padded size of an entry with this payload size. */
    static int size(int payloadBytes) {
        return pad(HEADER_BYTES + payloadBytes);
    }

    static int pad(int bytes) {
        return (bytes + ALIGN - 1) & -ALIGN;
    }

    /**
     * Writes the header and padding of an entry whose payload is at {@code start + HEADER .. buffer.position()}.
     *
     * @param offset the segment offset that corresponds to {@code start}
     */
    Header finishEntry(ByteBuffer buffer, int start, int offset, EntryType type, int partition, long lsn, long hlc) {
        int length = buffer.position() - start;
        buffer.putInt(start + LENGTH_AT, length - HEADER_BYTES);
        buffer.put(start + TYPE_AT, type.code());
        buffer.put(start + TYPE_AT + 1, (byte) 0);
        buffer.putShort(start + MARK_AT, mark);
        buffer.putInt(start + PARTITION_AT, partition);
        buffer.putLong(start + LSN_AT, lsn);
        buffer.putLong(start + HLC_AT, hlc);
        buffer.putInt(start + CRC_AT, crc(buffer, start, offset, length));
        while (buffer.position() % ALIGN != start % ALIGN) {
            buffer.put((byte) 0);
        }
        return new Header(type, partition, lsn, hlc, new Location(segment, offset, length));
    }

    /**
     * Returns the unverified length of the entry at {@code at}, or -1 if the bytes do not look like an entry. The
     * buffer must hold a complete header there.
     */
    int claimedLength(ByteBuffer buffer, int at) {
        if (buffer.getShort(at + MARK_AT) != mark || formats.type(buffer.get(at + TYPE_AT)) == null) {
            return -1;
        }
        int payload = buffer.getInt(at + LENGTH_AT);
        return payload < 0 || payload > MAX_ENTRY_BYTES - HEADER_BYTES ? -1 : HEADER_BYTES + payload;
    }

    /** Verifies the entry at {@code at} and returns its header, or null if it is corrupt. */
    @Nullable Header verifyHeader(ByteBuffer buffer, int at, int offset, int length) {
        EntryType type = formats.type(buffer.get(at + TYPE_AT));
        if (type == null
                || claimedLength(buffer, at) != length
                || buffer.getInt(at + CRC_AT) != crc(buffer, at, offset, length)) {
            return null;
        }
        return new Header(
                type,
                buffer.getInt(at + PARTITION_AT),
                buffer.getLong(at + LSN_AT),
                buffer.getLong(at + HLC_AT),
                new Location(segment, offset, length));
    }

    /**
     * Returns the entry with its original type and LSN, unwrapping it if it was relocated.
     *
     * @param payloadAt position of the payload in {@code buffer}
     */
    StoredEntry decodeEntry(Header head, ByteBuffer buffer, int payloadAt) {
        if (head.type() != ControlEntryType.RELOCATED) {
            return new StoredEntry(
                    head.type(),
                    head.partition(),
                    head.lsn(),
                    head.hlc(),
                    head.at(),
                    buffer,
                    payloadAt,
                    head.payloadBytes());
        }
        EntryType type = formats.type(buffer.get(payloadAt + ControlEntryType.RELOCATED_TYPE_AT));
        Invariant.check(
                type != null && type != ControlEntryType.RELOCATED,
                "a relocated entry must wrap an entry of a known type that is not itself relocated");
        return new StoredEntry(
                Objects.requireNonNull(type),
                head.partition(),
                buffer.getLong(payloadAt),
                head.hlc(),
                head.at(),
                buffer,
                payloadAt + ControlEntryType.RELOCATED_PREFIX_BYTES,
                head.payloadBytes() - ControlEntryType.RELOCATED_PREFIX_BYTES);
    }

    private int crc(ByteBuffer buffer, int at, int offset, int length) {
        int position = buffer.position();
        int limit = buffer.limit();
        crc.reset();
        crc.update(prefix.clear().putLong(seed).putLong(offset).flip());
        crc.update(buffer.limit(at + length).position(at + LENGTH_AT));
        buffer.limit(limit).position(position);
        return (int) crc.getValue();
    }

    /** SplitMix64's finalizer. */
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
