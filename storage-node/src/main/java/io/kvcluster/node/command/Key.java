package io.kvcluster.node.command;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An immutable key of 1 to {@link Limits#KEY_BYTES} bytes, in unsigned lexicographic order. The array is not copied, so
 * the caller must not modify it afterwards.
 */
public final class Key implements Comparable<Key> {
    private final byte[] bytes;
    private final int hash;

    private Key(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    /**
     * @throws IllegalArgumentException if the length is out of range; client input must be validated first, to return a
     *     reason code
     */
    public static Key of(byte[] bytes) {
        if (bytes.length == 0 || bytes.length > Limits.KEY_BYTES) {
            throw new IllegalArgumentException(
                    "key has " + bytes.length + " bytes, 1.." + Limits.KEY_BYTES + " are allowed");
        }
        return new Key(bytes);
    }

    public static Key of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the backing array, which must not be modified. */
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other == this || other instanceof Key key && hash == key.hash && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** Formats the key for logs: as text if it is printable ASCII, otherwise as hex. */
    @Override
    public String toString() {
        for (byte b : bytes) {
            if (b < 0x20 || b == 0x7f) {
                return "0x" + HexFormat.of().formatHex(bytes);
            }
        }
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
