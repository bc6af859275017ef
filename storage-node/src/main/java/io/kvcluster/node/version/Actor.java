package io.kvcluster.node.version;

import java.util.HexFormat;

/**
 * The author of a write: one incarnation of a store. Ordered by store ID, then incarnation, both unsigned.
 *
 * @param storeId nonzero
 * @param incarnation unsigned, starting at 1
 */
public record Actor(long storeId, int incarnation) implements Comparable<Actor> {
    public Actor {
        if (storeId == 0) {
            throw new IllegalArgumentException("storeId 0 is not allowed");
        }
        if (incarnation == 0) {
            throw new IllegalArgumentException("incarnation 0 is not allowed");
        }
    }

    /**
     * Handwritten because every operation compares actors, and the generated method is slow until the JIT compiles it.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof Actor that && storeId == that.storeId && incarnation == that.incarnation;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(storeId) + incarnation;
    }

    @Override
    public int compareTo(Actor other) {
        int byStore = Long.compareUnsigned(storeId, other.storeId);
        return byStore != 0 ? byStore : Integer.compareUnsigned(incarnation, other.incarnation);
    }

    /** The store ID as it appears in the ring: 16 lower-case hex digits. */
    public String storeIdText() {
        return HexFormat.of().toHexDigits(storeId);
    }

    @Override
    public String toString() {
        return storeIdText() + "/" + Integer.toUnsignedString(incarnation);
    }
}
