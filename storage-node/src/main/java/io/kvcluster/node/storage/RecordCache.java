package io.kvcluster.node.storage;

import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.storage.log.Location;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Caches records by log location in a ring of byte slabs. Not thread-safe.
 *
 * <p>When a slab is reused, it keeps the records that were read since its last reuse, up to half its size, and evicts
 * the rest. This approximates LRU (CLOCK per slab; Corbató 1968).
 *
 * <p>As separate objects, cached records would reach the old generation before being replaced, and an overwrite
 * workload would cause constant old-generation collections. Slabs produce no garbage (ADR 20).
 */
final class RecordCache {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int SLABS = 8;
    private static final int MAX_SLAB_BYTES = 512 << 10;
    /** Header of each record: log location (8 bytes), length (4), used flag (1). */
    private static final int HEADER_BYTES = 13;

    private static final int LENGTH_AT = 8;
    private static final int USED_AT = 12;

    private final int slabBytes;
    private final byte[] @Nullable [] slabs;
    private final int[] ends;
    private final LocationTable positions = new LocationTable();
    private final MemoryLease memory;
    private long limit = Long.MAX_VALUE;

    /** The ring consists of the first slabs, up to this number. */
    private int allocated;

    private int current;
    private long bytes;

    /**
     * Slabs are allocated on demand.
     *
     * @param maxBytes capacity, including record headers
     */
    RecordCache(long maxBytes, MemoryLease memory) {
        this.memory = memory;
        int wanted = (int) Math.min(MAX_SLAB_BYTES, maxBytes / SLABS);
        this.slabBytes = wanted > HEADER_BYTES ? wanted : 0;
        int count = slabBytes == 0 ? 0 : Math.toIntExact(maxBytes / slabBytes);
        this.slabs = new byte[count][];
        this.ends = new int[count];
    }

    /** Returns a copy of the record, or null if it is not cached. */
    byte @Nullable [] getIfPresent(Location at) {
        long position = positions.get(key(at));
        if (position == LocationTable.ABSENT) {
            return null;
        }
        byte[] slab = slab((int) (position / slabBytes));
        int start = (int) (position % slabBytes);
        slab[start + USED_AT] = 1;
        byte[] record = new byte[length(slab, start)];
        System.arraycopy(slab, start + HEADER_BYTES, record, 0, record.length);
        return record;
    }

    /** Caches the record, unless it is larger than a slab. */
    void put(Location at, byte[] record) {
        put(at, record, false);
    }

    /** Replaces the record at {@code from} with the one at {@code to}, which inherits its used flag. */
    void replace(Location from, Location to, byte[] record) {
        put(to, record, drop(from));
    }

    void invalidate(Location at) {
        drop(at);
    }

    /** Returns the size of the cached records, including their headers. */
    long bytes() {
        return bytes;
    }

    /** Limits the heap of the slabs and their table, and frees the slabs beyond it. */
    void setLimit(long heapBytes) {
        limit = heapBytes;
        while (allocated > 0 && allocatedBytes() > limit) {
            recycleSlab(allocated - 1, slabBytes);
            slabs[--allocated] = null;
            positions.trim();
        }
        current = current < allocated ? current : 0;
        memory.resize(allocatedBytes());
    }

    private long allocatedBytes() {
        return (long) allocated * slabBytes + positions.allocatedBytes();
    }

    private boolean mayGrow() {
        return allocated < slabs.length && allocatedBytes() + slabBytes <= limit;
    }

    private void put(Location at, byte[] record, boolean used) {
        drop(at);
        int needed = HEADER_BYTES + record.length;
        if (needed > slabBytes || (allocated == 0 && !mayGrow())) {
            return;
        }
        if (ends[current] + needed > slabBytes) {
            current = current + 1 < allocated || mayGrow() ? current + 1 : 0;
            recycleSlab(current, needed);
        }
        byte[] slab = slab(current);
        int start = ends[current];
        LONG.set(slab, start, key(at));
        INT.set(slab, start + LENGTH_AT, record.length);
        slab[start + USED_AT] = (byte) (used ? 1 : 0);
        System.arraycopy(record, 0, slab, start + HEADER_BYTES, record.length);
        ends[current] += needed;
        bytes += needed;
        positions.put(key(at), (long) current * slabBytes + start);
        memory.resize(allocatedBytes());
    }

    /** Removes the record. Returns true if it was cached and its used flag was set. */
    private boolean drop(Location at) {
        long position = positions.remove(key(at));
        if (position == LocationTable.ABSENT) {
            return false;
        }
        byte[] slab = slab((int) (position / slabBytes));
        int start = (int) (position % slabBytes);
        bytes -= HEADER_BYTES + length(slab, start);
        return slab[start + USED_AT] != 0;
    }

    /** Evicts records from the slab and moves the remaining ones to its start. */
    private void recycleSlab(int number, int needed) {
        byte[] slab = slab(number);
        long base = (long) number * slabBytes;
        int mayKeep = Math.min(slabBytes / 2, slabBytes - needed);
        int kept = 0;
        for (int start = 0, length; start < ends[number]; start += length) {
            length = HEADER_BYTES + length(slab, start);
            long key = (long) LONG.get(slab, start);
            if (positions.get(key) != base + start) {
                continue;
            }
            if (slab[start + USED_AT] != 0 && kept + length <= mayKeep) {
                slab[start + USED_AT] = 0;
                System.arraycopy(slab, start, slab, kept, length);
                positions.put(key, base + kept);
                kept += length;
            } else {
                positions.remove(key);
                bytes -= length;
            }
        }
        ends[number] = kept;
    }

    private byte[] slab(int number) {
        byte[] slab = slabs[number];
        if (slab == null) {
            slab = new byte[slabBytes];
            slabs[number] = slab;
            allocated++;
        }
        return slab;
    }

    private static int length(byte[] slab, int start) {
        return (int) INT.get(slab, start + LENGTH_AT);
    }

    private static long key(Location at) {
        return (long) at.segment() << Integer.SIZE | at.offset();
    }
}
