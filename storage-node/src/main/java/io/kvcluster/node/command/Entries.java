package io.kvcluster.node.command;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a hash or a set: its entries in byte order of their names. Each name, and in a hash each value, follows
 * its length as a varint. Immutable.
 */
public final class Entries {
    private static final byte[] NO_BYTES = {};

    /** A small change then needs no second buffer. */
    private static final int SPARE_BYTES = 256;

    private final boolean hasValues;
    private final byte[] stored;

    /** The offset of each entry, followed by the length of all. */
    private final int[] offsets;

    /** @throws IllegalArgumentException if a length exceeds the bytes */
    public Entries(ValueType type, byte[] stored) {
        this.hasValues = type == ValueType.HASH;
        this.stored = stored;
        int count = 0;
        for (int at = 0; at < stored.length; at = entryEnd(at)) {
            count++;
        }
        this.offsets = new int[count + 1];
        for (int i = 0; i < count; i++) {
            offsets[i + 1] = entryEnd(offsets[i]);
        }
    }

    private Entries(boolean hasValues, byte[] stored, int[] offsets) {
        this.hasValues = hasValues;
        this.stored = stored;
        this.offsets = offsets;
    }

    public static Entries empty(ValueType type) {
        return new Entries(type, NO_BYTES);
    }

    /** Returns an empty map for {@link #with}. */
    public static NavigableMap<byte[], Optional<byte[]>> newChanges() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    public int size() {
        return offsets.length - 1;
    }

    public byte[] name(int index) {
        return field(offsets[index]);
    }

    /** Empty in a set. */
    public byte[] value(int index) {
        return hasValues ? field(fieldEnd(offsets[index])) : NO_BYTES;
    }

    public boolean contains(byte[] name) {
        return search(name) >= 0;
    }

    /** Returns null if there is no such entry. */
    public byte @Nullable [] get(byte[] name) {
        int index = search(name);
        return index < 0 ? null : value(index);
    }

    /** The stored form, which must not be modified. */
    public byte[] bytes() {
        return stored;
    }

    /**
     * Returns the entries after the changes, without parsing the others again.
     *
     * @param changes maps names to their values, or to empty for a removal
     */
    public Entries with(NavigableMap<byte[], Optional<byte[]>> changes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(stored.length + SPARE_BYTES);
        int[] starts = new int[offsets.length + changes.size()];
        int count = 0;
        int copied = 0;
        for (Map.Entry<byte[], Optional<byte[]>> change : changes.entrySet()) {
            int found = search(change.getKey());
            count = copy(copied, found < 0 ? -found - 1 : found, out, starts, count);
            copied = found < 0 ? -found - 1 : found + 1;
            if (change.getValue().isPresent()) {
                starts[count++] = out.size();
                write(out, change.getKey(), hasValues ? change.getValue().get() : null);
            }
        }
        count = copy(copied, size(), out, starts, count);
        starts[count] = out.size();
        return new Entries(hasValues, out.toByteArray(), Arrays.copyOf(starts, count + 1));
    }

    /** Appends a range of the entries to the {@code count} in {@code out}, and returns their new number. */
    private int copy(int from, int to, ByteArrayOutputStream out, int[] starts, int count) {
        int shift = out.size() - offsets[from];
        for (int i = from; i < to; i++) {
            starts[count + i - from] = offsets[i] + shift;
        }
        out.write(stored, offsets[from], offsets[to] - offsets[from]);
        return count + to - from;
    }

    /**
     * Appends one entry in its stored form.
     *
     * @param value null in a set
     */
    public static void write(ByteArrayOutputStream out, byte[] name, byte @Nullable [] value) {
        writeField(out, name);
        if (value != null) {
            writeField(out, value);
        }
    }

    /**
     * Returns the stored form of entries that were written in any order.
     *
     * @param duplicate creates the error for a name that occurs twice
     */
    public byte[] sorted(Function<byte[], RuntimeException> duplicate) {
        Integer[] order = IntStream.range(0, size()).boxed().toArray(Integer[]::new);
        Arrays.sort(order, (one, other) -> compare(one, stored, fieldStart(offsets[other]), fieldEnd(offsets[other])));
        ByteBuffer out = ByteBuffer.allocate(stored.length);
        for (int i = 0; i < order.length; i++) {
            int start = offsets[order[i]];
            if (i > 0 && compare(order[i - 1], stored, fieldStart(start), fieldEnd(start)) == 0) {
                throw duplicate.apply(name(order[i]));
            }
            out.put(stored, start, offsets[order[i] + 1] - start);
        }
        return out.array();
    }

    private static void writeField(ByteArrayOutputStream out, byte[] field) {
        int length = field.length;
        for (; length > 0x7f; length >>>= 7) {
            out.write(length | 0x80);
        }
        out.write(length);
        out.writeBytes(field);
    }

    /** As {@link Arrays#binarySearch}. */
    private int search(byte[] name) {
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = compare(middle, name, 0, name.length);
            if (order == 0) {
                return middle;
            }
            low = order < 0 ? middle + 1 : low;
            high = order > 0 ? middle - 1 : high;
        }
        return -low - 1;
    }

    private int compare(int index, byte[] name, int from, int to) {
        return Arrays.compareUnsigned(stored, fieldStart(offsets[index]), fieldEnd(offsets[index]), name, from, to);
    }

    private byte[] field(int at) {
        return Arrays.copyOfRange(stored, fieldStart(at), fieldEnd(at));
    }

    private int entryEnd(int at) {
        return hasValues ? fieldEnd(fieldEnd(at)) : fieldEnd(at);
    }

    private int fieldStart(int at) {
        int last = at;
        while (last < stored.length && stored[last] < 0) {
            last++;
        }
        return last + 1;
    }

    private int fieldEnd(int at) {
        int start = fieldStart(at);
        long length = 0;
        for (int i = Math.min(start, stored.length) - 1; i >= at && length <= stored.length; i--) {
            length = length << 7 | (stored[i] & 0x7f);
        }
        if (start + length > stored.length) {
            throw new IllegalArgumentException(
                    "the entry at offset " + at + " exceeds the " + stored.length + " stored bytes");
        }
        return start + (int) length;
    }
}
