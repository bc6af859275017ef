package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The index file of a sealed segment, which lists its entries without their values.
 *
 * <p>The file has a header with the number of {@link EntryType#isCountedInIndex} entries, then blocks (u32 length, u32 CRC32C of
 * block number and bytes, bytes), then an empty block whose checksum covers the block count. If any part is invalid,
 * the whole file is ignored and the segment is scanned.
 */
final class SegmentIndex {
    /** The suffix is historical. These files are not specific to hinted handoff. */
    static final String SUFFIX = ".hints";

    private static final String TEMPORARY = SUFFIX + SegmentFile.TEMPORARY;
    private static final long MAGIC = 0x4b56_4849_4e54_5332L; // "KVHINTS2"
    private static final int BLOCK = 256 << 10;
    private static final int BLOCK_HEAD = 8;
    private static final int ITEM_FIXED = 27;
    private static final int HEAD_BYTES = 32;
    private static final int HEAD_CRC_AT = 24;
    private static final int COUNTED_AT = 28;
    private static final int MAX_BLOCK = BLOCK + (4 << 20);

    private final Disk disk;
    private final LogFormats formats;
    private final SealedSegment sealed;
    private final String name;

    /** The file need not exist. */
    SegmentIndex(Disk disk, LogFormats formats, SealedSegment sealed) {
        this.disk = disk;
        this.formats = formats;
        this.sealed = sealed;
        this.name = SegmentFile.path(sealed.number(), SUFFIX);
    }

    // --- reading ---

    /** Returns true if the file exists, is intact and covers the whole segment. */
    boolean isValid() {
        try {
            return disk.exists(name) && read(null);
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Returns the number of {@link EntryType#isCountedInIndex} entries, or empty if the file is absent or its header is invalid.
     */
    OptionalInt countedEntries() throws IOException {
        if (!disk.exists(name)) {
            return OptionalInt.empty();
        }
        try (DiskFile file = disk.open(name)) {
            ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
            file.read(head, 0);
            return matchesSegment(head.flip()) ? OptionalInt.of(head.getInt(COUNTED_AT)) : OptionalInt.empty();
        }
    }

    /**
     * Visits all entries. Check {@link #isValid} first.
     *
     * @throws IOException if the file is invalid
     */
    void visit(EntryVisitor visitor) throws IOException {
        if (!read(visitor)) {
            throw new IOException(name + " changed while it was read");
        }
    }

    /** Returns false if the file is damaged. */
    private boolean read(@Nullable EntryVisitor visitor) throws IOException {
        try (DiskFile file = disk.open(name)) {
            ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
            file.read(head, 0);
            if (!matchesSegment(head.flip())) {
                return false;
            }
            long position = HEAD_BYTES;
            for (int number = 0; ; number++) {
                ByteBuffer block = readBlock(file, position, number);
                if (block == null || block.remaining() == 0) {
                    return block != null;
                }
                position += BLOCK_HEAD + block.remaining();
                if (visitor != null) {
                    visit(block, visitor);
                }
            }
        }
    }

    /**
     * Checks that the file header matches the segment. If a damaged segment header left the bounds unknown, trusts
     * those in the index file.
     */
    private boolean matchesSegment(ByteBuffer found) {
        if (found.remaining() < HEAD_BYTES) {
            return false;
        }
        boolean bounded = sealed.lastLsn() != SealedSegment.UNKNOWN;
        int end = bounded ? sealed.end() : found.getInt(12);
        long lastLsn = bounded ? sealed.lastLsn() : found.getLong(16);
        return found.equals(encodeHeader(sealed.number(), end, lastLsn, found.getInt(COUNTED_AT)));
    }

    private static @Nullable ByteBuffer readBlock(DiskFile file, long position, int number) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(BLOCK_HEAD);
        if (file.read(head, position) < BLOCK_HEAD) {
            return null;
        }
        int length = head.getInt(0);
        if (length < 0 || length > MAX_BLOCK) {
            return null;
        }
        ByteBuffer block = ByteBuffer.allocate(length);
        if (file.read(block, position + BLOCK_HEAD) < length || crc(number, block.flip()) != head.getInt(4)) {
            return null;
        }
        return block;
    }

    private void visit(ByteBuffer block, EntryVisitor visitor) throws IOException {
        while (block.hasRemaining()) {
            byte code = block.get();
            EntryType type = formats.type(code);
            if (type == null) {
                throw new IOException(name + " contains entries of unknown type " + code);
            }
            int partition = block.getInt();
            long lsn = block.getLong();
            Location at = new Location(sealed.number(), block.getInt(), block.getInt());
            byte[] key = new byte[block.getShort() & 0xffff];
            byte[] meta = new byte[block.getInt()];
            block.get(key).get(meta);
            visitor.visit(new IndexedEntry(type, partition, lsn, at, key, meta));
        }
    }

    // --- writing ---

    /** Writes the index file of one segment. */
    static final class Writer implements EntryVisitor, AutoCloseable {
        private final Disk disk;
        private final SealedSegment sealed;
        private final String temporary;
        private final DiskFile file;
        private ByteBuffer block;
        private long position = HEAD_BYTES;
        private int blocks;
        private int counted;

        Writer(Disk disk, SealedSegment sealed) throws IOException {
            this.disk = disk;
            this.sealed = sealed;
            this.block = ByteBuffer.allocate(Math.min(BLOCK, sealed.end()));
            this.temporary = SegmentFile.path(sealed.number(), TEMPORARY);
            disk.delete(temporary);
            this.file = disk.create(temporary, 0);
        }

        @Override
        public void visit(IndexedEntry entry) throws IOException {
            counted += entry.type().isCountedInIndex() ? 1 : 0;
            byte[] key = entry.key();
            byte[] meta = entry.meta();
            int bytes = ITEM_FIXED + key.length + meta.length;
            if (block.remaining() < bytes) {
                flush();
                block = bytes > block.capacity() ? ByteBuffer.allocate(bytes) : block;
            }
            block.put(entry.type().code())
                    .putInt(entry.partition())
                    .putLong(entry.lsn())
                    .putInt(entry.at().offset())
                    .putInt(entry.at().length());
            block.putShort((short) key.length).putInt(meta.length).put(key).put(meta);
        }

        private void flush() throws IOException {
            if (block.position() > 0) {
                writeBlock(block.flip());
                block.clear();
            }
        }

        private void writeBlock(ByteBuffer bytes) throws IOException {
            ByteBuffer head = ByteBuffer.allocate(BLOCK_HEAD);
            head.putInt(bytes.remaining()).putInt(crc(blocks, bytes)).flip();
            file.write(head, position);
            position += BLOCK_HEAD + bytes.remaining();
            file.write(bytes, position - bytes.remaining());
            blocks++;
        }

        /** Syncs the file and gives it its final name. */
        void finish() throws IOException {
            flush();
            writeBlock(ByteBuffer.allocate(0));
            file.write(encodeHeader(sealed.number(), sealed.end(), sealed.lastLsn(), counted), 0);
            file.force();
            disk.rename(temporary, SegmentFile.path(sealed.number(), SUFFIX));
            disk.syncDirectory(SegmentFile.DIRECTORY);
        }

        /** Deletes the file unless {@link #finish} has completed. */
        @Override
        public void close() throws IOException {
            file.close();
            disk.delete(temporary);
        }
    }

    /**
     * Encodes the header: u64 magic, u32 segment number, u32 end, u64 last LSN, u32 CRC32C of the other fields, u32
     * counted entries.
     */
    private static ByteBuffer encodeHeader(int number, int end, long lastLsn, int counted) {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
        head.putLong(MAGIC)
                .putInt(number)
                .putInt(end)
                .putLong(lastLsn)
                .putInt(0)
                .putInt(counted);
        return head.putInt(HEAD_CRC_AT, crc(-1, head.rewind()));
    }

    private static int crc(int block, ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(block).flip());
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
