package io.kvcluster.node.command;

import java.util.Arrays;
import java.util.Optional;

/** One key, or all keys with a prefix. Immutable. */
public final class KeyRange {
    private final byte[] prefix;
    private final boolean exact;

    private KeyRange(byte[] prefix, boolean exact) {
        this.prefix = prefix;
        this.exact = exact;
    }

    public static KeyRange of(Key key) {
        return new KeyRange(key.bytes(), true);
    }

    /** @param prefix 0..{@link Limits#KEY_BYTES} bytes; must not be modified */
    public static KeyRange withPrefix(byte[] prefix) {
        return new KeyRange(prefix.length == 0 ? prefix : Key.of(prefix).bytes(), false);
    }

    /** The prefix, or the only key. Must not be modified. */
    public byte[] prefix() {
        return prefix;
    }

    /** Whether the range is a single key. */
    public boolean isExact() {
        return exact;
    }

    public boolean contains(Key key) {
        return contains(key.bytes(), 0, key.bytes().length);
    }

    /** Tests a key that is part of a larger array. */
    public boolean contains(byte[] buffer, int offset, int length) {
        return (exact ? length == prefix.length : length >= prefix.length)
                && Arrays.equals(buffer, offset, offset + prefix.length, prefix, 0, prefix.length);
    }

    /** The highest key below the range, as the exclusive start of a scan; empty if there is none. */
    public Optional<Key> before() {
        if (prefix.length == 0) {
            return Optional.empty();
        }
        if (prefix[prefix.length - 1] == 0) {
            return prefix.length == 1
                    ? Optional.empty()
                    : Optional.of(Key.of(Arrays.copyOf(prefix, prefix.length - 1)));
        }
        byte[] before = Arrays.copyOf(prefix, Limits.KEY_BYTES);
        before[prefix.length - 1]--;
        Arrays.fill(before, prefix.length, before.length, (byte) 0xFF);
        return Optional.of(Key.of(before));
    }
}
