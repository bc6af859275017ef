package io.kvcluster.node.storage.index;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.mapdb.SortedTableMap;

/** Encodes {@link Block}s from rows in key order, one block at a time. */
final class BlockBuilder {
    private static final int BLOCK_BYTES = 512 << 10;

    /** A node must fit in a page: eight rows with the largest key and the largest inline value take 49 KiB. */
    private static final int PAGE_BYTES = 64 << 10;

    private static final int NODE_ROWS = 8;
    private static final int MAX_INLINE_VALUE_BYTES = 2 << 10;

    /** Bounds the rows of a block with very short keys, and thus the array of their hashes. */
    private static final int MIN_ROW_BYTES = 16;

    private final BufferVolume volume = new BufferVolume();
    private final ByteArrayOutputStream largeValues = new ByteArrayOutputStream();
    private SortedTableMap.@Nullable Sink<byte[], byte[]> sink;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long[] hashes = new long[64];
    private int rows;
    private int removals;
    private int bytes;

    boolean isEmpty() {
        return rows == 0;
    }

    boolean isFull() {
        return bytes >= BLOCK_BYTES;
    }

    void add(Row row) {
        if (sink == null) {
            volume.truncate(0);
            sink = SortedTableMap.create(volume, NodeSerializer.INSTANCE, NodeSerializer.INSTANCE)
                    .pageSize(PAGE_BYTES)
                    .nodeSize(NODE_ROWS)
                    .createFromSink();
        }
        byte[] value = row.value();
        if (value.length > MAX_INLINE_VALUE_BYTES) {
            byte[] reference = ByteBuffer.allocate(Block.LARGE_VALUE_REFERENCE_BYTES)
                    .putInt(largeValues.size())
                    .putInt(value.length)
                    .array();
            largeValues.writeBytes(value);
            sink.put(row.key(), reference);
        } else {
            sink.put(row.key(), value);
        }
        if (rows == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * rows);
        }
        hashes[rows++] = Row.hash(row.key());
        removals += row.isRemoval() ? 1 : 0;
        bytes += Math.max(MIN_ROW_BYTES, row.key().length + value.length);
    }

    /** Returns the block, which is valid until the next call, and starts an empty one. */
    ByteBuffer finish() {
        Objects.requireNonNull(sink).create();
        ByteBuffer table = volume.withoutPadding();
        int largeValuesAt = Block.HEADER_BYTES + BloomFilter.bytes(rows);
        int tableAt = largeValuesAt + largeValues.size();
        int length = tableAt + table.remaining();
        if (block.capacity() < length) {
            block = ByteBuffer.allocate(length + length / 8);
        }
        Arrays.fill(block.array(), 0, largeValuesAt, (byte) 0);
        block.clear()
                .putInt(0)
                .putInt(length)
                .putInt(rows)
                .putInt(removals)
                .putInt(largeValuesAt)
                .putInt(tableAt);
        BloomFilter filter = new BloomFilter(block.slice(Block.HEADER_BYTES, BloomFilter.bytes(rows)));
        Arrays.stream(hashes, 0, rows).forEach(filter::add);
        block.position(largeValuesAt).put(largeValues.toByteArray()).put(table).flip();

        sink = null;
        largeValues.reset();
        rows = 0;
        removals = 0;
        bytes = 0;
        return block.putInt(0, Block.computeCrc(block));
    }
}
