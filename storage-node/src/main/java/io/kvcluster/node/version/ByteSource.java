package io.kvcluster.node.version;

/**
 * Reads the output of {@link ByteSink} strictly: each number has exactly one valid encoding, and lengths are checked
 * against the remaining input.
 */
final class ByteSource {
    private final byte[] bytes;
    private final int start;
    private final int end;
    private int at;

    ByteSource(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.start = start;
        this.end = end;
        this.at = start;
    }

    int get8(String field) {
        need(1, field);
        return bytes[at++] & 0xff;
    }

    long get64(String field) {
        need(Long.BYTES, field);
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = value << 8 | (bytes[at++] & 0xff);
        }
        return value;
    }

    /** @param max the largest accepted value, at most 2^62 */
    long getVarint(String field, long max) {
        int from = at();
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = get8(field);
            value |= (next & 0x7fL) << shift;
            if ((next & 0x80) == 0) {
                if (next == 0 && shift > 0) {
                    throw malformed(field + " is written with more bytes than it needs", from);
                }
                if (value < 0 || value > max) {
                    throw malformed(
                            field + " is " + Long.toUnsignedString(value) + ", at most " + max + " is allowed", from);
                }
                return value;
            }
        }
        throw malformed(field + " has no end", from);
    }

    /**
     * Reads an element count, and checks that the remaining input can hold that many elements of at least {@code
     * elementBytes} each.
     */
    int getCount(String field, int elementBytes, int max) {
        int from = at();
        int count = (int) getVarint(field, max);
        if (count > remaining() / elementBytes) {
            throw malformed(field + " is " + count + ", but only " + remaining() + " bytes follow", from);
        }
        return count;
    }

    /** Skips bytes without copying them and returns their offset in the array. */
    int skip(int length, String field) {
        need(length, field);
        at += length;
        return at - length;
    }

    int remaining() {
        return end - at;
    }

    /** The offset from the start of the source. */
    int at() {
        return at - start;
    }

    void requireEnd() {
        if (at != end) {
            throw malformed(remaining() + " bytes follow the end", at());
        }
    }

    /** Adds the byte offset to a validation error from a value's constructor. */
    static MalformedRecordException malformed(IllegalArgumentException rule, int at) {
        return malformed(String.valueOf(rule.getMessage()), at);
    }

    static MalformedRecordException malformed(String field, int at) {
        return new MalformedRecordException(field + " (byte " + at + ")");
    }

    private void need(int more, String field) {
        if (remaining() < more) {
            throw malformed(field + " needs " + more + " bytes, but " + remaining() + " are left", at());
        }
    }
}
