package io.kvcluster.ring;

import java.util.Collection;

/**
 * Allocates member indexes. A store uses its index modulo {@link #ENDINGS} as the suffix of its HLC timestamps, so that
 * no two members issue the same timestamp (ADR 24). An index whose suffix is already in use is skipped.
 */
public final class MemberIndexes {
    /** The number of distinct timestamp suffixes, which equals the maximum number of members. */
    public static final int ENDINGS = RingRules.MAX_MEMBERS;

    private MemberIndexes() {}

    /**
     * Returns the first index from {@code next} upwards whose suffix is unused.
     *
     * @param taken indexes of the existing members
     */
    public static int free(int next, Collection<Integer> taken) {
        int index = next;
        // If all suffixes are in use, the ring has too many members and fails validation.
        for (int passed = 0; passed < ENDINGS && endsAsOneOf(index, taken); passed++) {
            index++;
        }
        return index;
    }

    private static boolean endsAsOneOf(int index, Collection<Integer> taken) {
        return taken.stream().anyMatch(other -> other % ENDINGS == index % ENDINGS);
    }
}
