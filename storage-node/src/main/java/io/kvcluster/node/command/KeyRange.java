package io.kvcluster.node.command;

import java.util.Arrays;
import java.util.Optional;

/** One key, or all keys with a prefix. Immutable. */
public final class KeyRange {
    public static final KeyRange ALL = withPrefix(new byte[0]);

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

    /** The inclusive start of a scan that continues after the key. It may lie beyond the range, and may not be a valid key. */
    public byte[] firstAfter(Optional<Key> after) {
        return after.map(Key::bytes)
                .filter(key -> Arrays.compareUnsigned(key, prefix) >= 0)
                .map(key -> Arrays.copyOf(key, key.length + 1))
                .orElse(prefix);
    }

    /** Tests a key that is part of a larger array. */
    public boolean contains(byte[] buffer, int offset, int length) {
        return (exact ? length == prefix.length : length >= prefix.length)
                && Arrays.equals(buffer, offset, offset + prefix.length, prefix, 0, prefix.length);
    }
}
