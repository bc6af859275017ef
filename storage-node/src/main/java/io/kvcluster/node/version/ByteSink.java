package io.kvcluster.node.version;

import java.util.Arrays;

/** Writes big-endian numbers and LEB128 varints to a growing array. */
final class ByteSink {
    private byte[] bytes;
    private int size;

    ByteSink(int expectedBytes) {
        this(new byte[expectedBytes], 0);
    }

    /** Appends to an array whose first {@code size} bytes are in use. */
    ByteSink(byte[] bytes, int size) {
        this.bytes = bytes;
        this.size = size;
    }

    ByteSink put8(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    ByteSink put64(long value) {
        reserve(Long.BYTES);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
        return this;
    }

    ByteSink putVarint(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            put8((int) (rest & 0x7f | 0x80));
            rest >>>= 7;
        }
        return put8((int) rest);
    }

    /** The number of bytes that {@link #putVarint} writes. */
    static int varintBytes(long value) {
        return value == 0 ? 1 : (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7;
    }

    ByteSink put(byte[] from, int start, int length) {
        reserve(length);
        System.arraycopy(from, start, bytes, size, length);
        size += length;
        return this;
    }

    byte[] toBytes() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, more), size + size / 2));
        }
    }
}
