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

    /** Bounds the array of hashes if the rows are very short or have many prefixes. */
    private static final int MAX_HASHES = (32 << 10) - 8;

    private final BufferVolume volume = new BufferVolume();
    private final ByteArrayOutputStream largeValues = new ByteArrayOutputStream();
    private SortedTableMap.@Nullable Sink<byte[], byte[]> sink;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long[] hashes = new long[64];
    private int hashCount;
    private byte[] previousKey = {};
    private int rows;
    private int removals;
    private int bytes;

    boolean isEmpty() {
        return rows == 0;
    }

    boolean isFull() {
        return bytes >= BLOCK_BYTES || hashCount >= MAX_HASHES;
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
        addHash(row.key());
        for (int length : RowPrefixes.lengths(row.key())) {
            if (rows == 0 || !RowPrefixes.share(previousKey, row.key(), length)) {
                addHash(Arrays.copyOf(row.key(), length));
            }
        }
        previousKey = row.key();
        rows++;
        removals += row.isRemoval() ? 1 : 0;
        bytes += row.key().length + value.length;
    }

    private void addHash(byte[] key) {
        if (hashCount == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * hashCount);
        }
        hashes[hashCount++] = Row.hash(key);
    }

    /** Returns the block, which is valid until the next call, and starts an empty one. */
    ByteBuffer finish() {
        Objects.requireNonNull(sink).create();
        ByteBuffer table = volume.withoutPadding();
        int filterBytes = BloomFilter.bytes(hashCount) + Long.BYTES; // the extra word shows that it has prefixes
        int largeValuesAt = Block.HEADER_BYTES + filterBytes;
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
        BloomFilter filter = new BloomFilter(block.slice(Block.HEADER_BYTES, filterBytes));
        Arrays.stream(hashes, 0, hashCount).forEach(filter::add);
        block.position(largeValuesAt).put(largeValues.toByteArray()).put(table).flip();

        sink = null;
        largeValues.reset();
        hashCount = 0;
        rows = 0;
        removals = 0;
        bytes = 0;
        return block.putInt(0, Block.computeCrc(block));
    }
}
