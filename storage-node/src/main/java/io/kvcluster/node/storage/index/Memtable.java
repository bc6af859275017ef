package io.kvcluster.node.storage.index;

import com.google.common.collect.Iterators;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of recent changes, which also caches rows that were read from runs. Entries are packed into reusable
 * slabs and overwritten in place, so they cause no work for the garbage collector. The changes of a partition are
 * sorted only when they are scanned.
 *
 * <p>An entry is u8 state, u16 key length, u32 value length, key, value. Its address is the slab number and the offset.
 */
final class Memtable {
    private static final int SLAB_SHIFT = 16;
    private static final int SLAB_BYTES = 1 << SLAB_SHIFT;
    private static final int KEY_LENGTH_AT = 1;
    private static final int VALUE_LENGTH_AT = 3;
    private static final int KEY_AT = 7;

    /** The average size of an entry's hash slots and of its address in {@link #changes}. */
    private static final int OVERHEAD_BYTES = 28;

    private static final byte CACHED = 0;
    private static final byte CHANGED = 1;

    /** A value of another length has replaced the entry. Only its key is still valid. */
    private static final byte REPLACED = 2;

    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.nativeOrder());
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final List<byte[]> slabs = new ArrayList<>();
    private int currentSlab = -1;
    private int slabEnd = SLAB_BYTES;

    /** Open addressing. A slot has 32 bits of the hash and the address plus one, or is 0 if it is free. */
    private long[] slots = new long[16];

    private int entries;
    private long bytes;

    /** The addresses of the changed keys, by partition. */
    private final Map<Integer, SortedAddresses> changes = new HashMap<>();

    long bytes() {
        return bytes;
    }

    /** Includes the memory that {@link #clear} has kept. */
    long allocatedBytes() {
        return Math.max(bytes, (long) SLAB_BYTES * slabs.size() + (long) Long.BYTES * slots.length);
    }

    boolean hasChanges() {
        return !changes.isEmpty();
    }

    byte @Nullable [] get(byte[] key, long hash) {
        long slot = slots[find(key, hash)];
        return slot == 0 ? null : value(address(slot));
    }

    /** Adds a row that the table does not have, and that needs no flush. */
    void cache(byte[] key, long hash, byte[] value) {
        add(find(key, hash), key, hash, value, CACHED);
    }

    void put(byte[] key, long hash, byte[] value) {
        int index = find(key, hash);
        if (slots[index] == 0) {
            listChange(key, add(index, key, hash, value, CHANGED));
            return;
        }
        int address = address(slots[index]);
        byte[] slab = slab(address);
        int at = offset(address);
        if (slab[at] == CACHED) {
            listChange(key, address);
        }
        if ((int) INT.get(slab, at + VALUE_LENGTH_AT) == value.length) {
            slab[at] = CHANGED;
            System.arraycopy(value, 0, slab, at + KEY_AT + key.length, value.length);
        } else {
            slab[at] = REPLACED;
            slots[index] = slot(hash, append(key, value, CHANGED));
        }
    }

    /** Returns the partition's changes from this key on. The iterator is valid until the next change. */
    Iterator<Row> changesFrom(byte[] key) {
        SortedAddresses addresses = changes.get(Row.partition(key));
        return addresses == null
                ? Collections.emptyIterator()
                : rows(addresses.from(address -> compare(address, key) >= 0));
    }

    /** Returns all changes in key order. The table must not change any more. Another thread may use the iterator. */
    Iterator<Row> allChanges() {
        List<SortedAddresses> copies = new TreeMap<>(changes)
                .values().stream().map(SortedAddresses::copy).toList();
        return Iterators.concat(Iterators.transform(copies.iterator(), addresses -> rows(addresses.from(_ -> true))));
    }

    /** Removes all entries and keeps the memory. */
    void clear() {
        slabs.removeIf(slab -> slab.length > SLAB_BYTES);
        currentSlab = -1;
        slabEnd = SLAB_BYTES;
        Arrays.fill(slots, 0);
        entries = 0;
        bytes = 0;
        changes.clear();
    }

    private Iterator<Row> rows(Iterator<Integer> addresses) {
        return Iterators.transform(addresses, address -> {
            byte[] slab = slab(address);
            int at = offset(address);
            byte[] key = Arrays.copyOfRange(slab, at + KEY_AT, keyEnd(slab, at));
            return new Row(key, value(slab[at] == REPLACED ? address(slots[find(key, Row.hash(key))]) : address));
        });
    }

    private void listChange(byte[] key, int address) {
        changes.computeIfAbsent(Row.partition(key), _ -> new SortedAddresses(this::compare))
                .add(address);
    }

    /** Returns the index of the key's slot, or of the free slot where it belongs. */
    private int find(byte[] key, long hash) {
        int mask = slots.length - 1;
        int index = (int) (hash >>> Integer.SIZE) & mask;
        while (slots[index] != 0
                && ((slots[index] ^ hash) >>> Integer.SIZE != 0 || compare(address(slots[index]), key) != 0)) {
            index = (index + 1) & mask;
        }
        return index;
    }

    private int add(int index, byte[] key, long hash, byte[] value, byte state) {
        int address = append(key, value, state);
        slots[index] = slot(hash, address);
        bytes += OVERHEAD_BYTES;
        if (++entries > slots.length / 8 * 5) {
            grow();
        }
        return address;
    }

    private void grow() {
        long[] old = slots;
        slots = new long[2 * old.length];
        int mask = slots.length - 1;
        for (long slot : old) {
            if (slot != 0) {
                int index = (int) (slot >>> Integer.SIZE) & mask;
                while (slots[index] != 0) {
                    index = (index + 1) & mask;
                }
                slots[index] = slot;
            }
        }
    }

    private int append(byte[] key, byte[] value, byte state) {
        int size = KEY_AT + key.length + value.length;
        if (slabEnd + size > SLAB_BYTES) {
            bytes += Math.max(0, SLAB_BYTES - slabEnd);
            currentSlab++;
            slabEnd = 0;
            if (currentSlab == slabs.size() || size > SLAB_BYTES) {
                slabs.add(currentSlab, new byte[Math.max(size, SLAB_BYTES)]);
            }
        }
        byte[] slab = slabs.get(currentSlab);
        int at = slabEnd;
        slab[at] = state;
        SHORT.set(slab, at + KEY_LENGTH_AT, (short) key.length);
        INT.set(slab, at + VALUE_LENGTH_AT, value.length);
        System.arraycopy(key, 0, slab, at + KEY_AT, key.length);
        System.arraycopy(value, 0, slab, at + KEY_AT + key.length, value.length);
        slabEnd += size;
        bytes += size;
        return currentSlab << SLAB_SHIFT | at;
    }

    private byte[] value(int address) {
        byte[] slab = slab(address);
        int at = offset(address);
        int from = keyEnd(slab, at);
        return Arrays.copyOfRange(slab, from, from + (int) INT.get(slab, at + VALUE_LENGTH_AT));
    }

    private int compare(int address, byte[] key) {
        byte[] slab = slab(address);
        int at = offset(address);
        return Arrays.compareUnsigned(slab, at + KEY_AT, keyEnd(slab, at), key, 0, key.length);
    }

    private int compare(int first, int second) {
        byte[] one = slab(first);
        byte[] other = slab(second);
        return Arrays.compareUnsigned(
                one,
                offset(first) + KEY_AT,
                keyEnd(one, offset(first)),
                other,
                offset(second) + KEY_AT,
                keyEnd(other, offset(second)));
    }

    private static int keyEnd(byte[] slab, int at) {
        return at + KEY_AT + (short) SHORT.get(slab, at + KEY_LENGTH_AT);
    }

    private byte[] slab(int address) {
        return slabs.get(address >>> SLAB_SHIFT);
    }

    private static int offset(int address) {
        return address & (SLAB_BYTES - 1);
    }

    private static long slot(long hash, int address) {
        return (hash & -1L << Integer.SIZE) | (address + 1L);
    }

    private static int address(long slot) {
        return (int) slot - 1;
    }
}
