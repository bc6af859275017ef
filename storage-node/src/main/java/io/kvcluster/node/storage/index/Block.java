package io.kvcluster.node.storage.index;

import com.google.common.collect.Iterators;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.mapdb.SortedTableMap;

/**
 * A part of a run with about 512 KiB of consecutive rows. Immutable and thread-safe.
 *
 * <p>A block has six u32 fields: the CRC32C of all later bytes, its length, the numbers of rows and of removal markers,
 * and the offsets of its large values and of its table. A {@link BloomFilter}, the large values and a MapDB {@link
 * SortedTableMap} follow. In the table, a large value is represented by its u32 offset and length.
 *
 * <p>The filter has the rows' keys. If it is larger than they require, it also has their {@link RowPrefixes}.
 */
final class Block {
    static final int HEADER_BYTES = 24;
    static final int LENGTH_AT = 4;
    static final int LARGE_VALUE_REFERENCE_BYTES = 8;
    private static final int ROWS_AT = 8;
    private static final int REMOVALS_AT = 12;
    private static final int LARGE_VALUES_AT = 16;
    private static final int TABLE_AT = 20;
    private static final int CRC_CHUNK_BYTES = 8 << 10;

    private final ByteBuffer bytes;
    private final BloomFilter filter;
    private final SortedTableMap<byte[], byte[]> table;
    private final int largeValuesAt;
    private final boolean filtersPrefixes;

    /** @throws IllegalStateException if the checksum is wrong */
    Block(ByteBuffer bytes) {
        this.bytes = bytes;
        verify();
        this.largeValuesAt = bytes.getInt(LARGE_VALUES_AT);
        this.filter = new BloomFilter(bytes.slice(HEADER_BYTES, largeValuesAt - HEADER_BYTES));
        this.filtersPrefixes = largeValuesAt - HEADER_BYTES > BloomFilter.bytes(rows());
        int tableAt = bytes.getInt(TABLE_AT);
        this.table = SortedTableMap.open(
                new BufferVolume(bytes.slice(tableAt, bytes.capacity() - tableAt)),
                NodeSerializer.INSTANCE,
                NodeSerializer.INSTANCE);
    }

    /** <b>Must</b>: works on a heap copy. An I/O error in mapped memory inside the CRC32C intrinsic crashes the JVM. */
    static int computeCrc(ByteBuffer block) {
        CRC32C crc = new CRC32C();
        byte[] copy = new byte[Math.min(CRC_CHUNK_BYTES, block.limit())];
        for (int at = LENGTH_AT; at < block.limit(); at += copy.length) {
            int length = Math.min(copy.length, block.limit() - at);
            block.get(at, copy, 0, length);
            crc.update(copy, 0, length);
        }
        return (int) crc.getValue();
    }

    void verify() {
        if (computeCrc(bytes) != crc()) {
            throw new IllegalStateException("a block of an index file has a wrong checksum");
        }
    }

    int crc() {
        return bytes.getInt(0);
    }

    int rows() {
        return bytes.getInt(ROWS_AT);
    }

    int removals() {
        return bytes.getInt(REMOVALS_AT);
    }

    byte[] firstKey() {
        return table.keyIterator().next();
    }

    byte @Nullable [] get(byte[] key, long hash) {
        byte[] value = filter.mayContain(hash) ? table.get(key) : null;
        return value == null ? null : resolve(value);
    }

    /** @param prefix one of the {@link RowPrefixes} of some key */
    boolean mayHavePrefix(byte[] prefix) {
        return !filtersPrefixes || filter.mayContain(Row.hash(prefix));
    }

    Iterator<Row> all() {
        return decode(table.entryIterator());
    }

    /** @param key not less than {@link #firstKey} */
    Iterator<Row> from(byte[] key) {
        return decode(table.entryIterator(key, true, null, false));
    }

    private Iterator<Row> decode(Iterator<Map.Entry<byte[], byte[]>> entries) {
        return Iterators.transform(entries, entry -> new Row(entry.getKey(), resolve(entry.getValue())));
    }

    private byte[] resolve(byte[] stored) {
        if (stored.length != LARGE_VALUE_REFERENCE_BYTES) {
            return stored;
        }
        ByteBuffer reference = ByteBuffer.wrap(stored);
        int at = largeValuesAt + reference.getInt();
        byte[] value = new byte[reference.getInt()];
        bytes.get(at, value);
        return value;
    }
}
