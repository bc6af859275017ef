package io.kvcluster.ring;

import java.util.Collection;

/**
 * Allocates member indexes. A store uses its index modulo {@link #TIMESTAMP_SUFFIXES} as the suffix of its HLC timestamps, so that
 * no two members issue the same timestamp (ADR 24). An index whose suffix is already in use is skipped.
 */
public final class MemberIndexes {
    /** The number of distinct timestamp suffixes, which equals the maximum number of members. */
    public static final int TIMESTAMP_SUFFIXES = RingRules.MAX_MEMBERS;

    /** Each of two linked clusters uses one half of the suffixes. */
    static final int LINKED_SUFFIXES = TIMESTAMP_SUFFIXES / 2;

    private MemberIndexes() {}

    /**
     * Returns the first index from {@code next} upwards whose suffix is unused, if possible also in a linked cluster.
     *
     * @param taken indexes of the existing members
     */
    public static int nextFree(int next, Collection<Integer> taken) {
        int suffixes = taken.size() < LINKED_SUFFIXES ? LINKED_SUFFIXES : TIMESTAMP_SUFFIXES;
        int index = next;
        // If all suffixes are in use, the ring has too many members and fails validation.
        for (int skipped = 0; skipped < suffixes && isSuffixTaken(index, taken, suffixes); skipped++) {
            index++;
        }
        return index;
    }

    private static boolean isSuffixTaken(int index, Collection<Integer> taken, int suffixes) {
        return taken.stream().anyMatch(other -> other % suffixes == index % suffixes);
    }
}
