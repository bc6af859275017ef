package io.kvcluster.node.storage.log;

/**
 * The position of an entry in the log. {@code offset} and {@code length} are in bytes and include the entry header. A
 * location is never reused, so it can serve as a cache key.
 */
public record Location(int segment, int offset, int length) {
    /** Written by hand because it is on the hot path and the JIT compiles the generated record method late. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Location that
                && segment == that.segment
                && offset == that.offset
                && length == that.length;
    }

    @Override
    public int hashCode() {
        return 31 * segment + offset;
    }

    /** Returns the size of the entry in its segment, including padding. */
    public int bytes() {
        return LogFormat.pad(length);
    }
}
