package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * An entry as memtables and runs store it. The arrays must not be modified.
 *
 * @param key the u16 partition, then the key
 * @param value an encoded {@link IndexEntry}, or empty for a removal marker
 */
@SuppressWarnings("ArrayRecordComponent") // Rows are never compared with equals.
record Row(byte[] key, byte[] value) {
    static final byte[] REMOVED = {};
    static final int PARTITION_BYTES = 2;
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** With an empty key, the result precedes all keys of the partition. */
    static byte[] key(int partition, byte[] key) {
        byte[] prefixed = new byte[PARTITION_BYTES + key.length];
        prefixed[0] = (byte) (partition >>> Byte.SIZE);
        prefixed[1] = (byte) partition;
        System.arraycopy(key, 0, prefixed, PARTITION_BYTES, key.length);
        return prefixed;
    }

    static int partition(byte[] key) {
        return (key[0] & 0xff) << Byte.SIZE | (key[1] & 0xff);
    }

    /** Part of the file format, because Bloom filters are stored. */
    static long hash(byte[] key) {
        long hash = key.length;
        int at = 0;
        for (; at + Long.BYTES <= key.length; at += Long.BYTES) {
            hash = mix(hash ^ (long) LONG.get(key, at));
        }
        long rest = 0;
        for (; at < key.length; at++) {
            rest = rest << Byte.SIZE | (key[at] & 0xff);
        }
        return mix(mix(hash ^ rest));
    }

    static long mix(long value) {
        long product = value * GOLDEN_GAMMA;
        return product ^ (product >>> 29);
    }

    boolean isIn(int partition, KeyRange range) {
        return partition(key) == partition && range.contains(key, PARTITION_BYTES, key.length - PARTITION_BYTES);
    }

    boolean isRemoval() {
        return value.length == 0;
    }

    IndexRow decode() {
        IndexEntry entry = IndexEntry.decode(value);
        return new IndexRow(
                Key.of(Arrays.copyOfRange(key, PARTITION_BYTES, key.length)), entry.meta(), entry.at(), entry.lsn());
    }
}
