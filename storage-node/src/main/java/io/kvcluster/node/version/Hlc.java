package io.kvcluster.node.version;

/**
 * The layout of an HLC timestamp in a long: 48 bits of epoch milliseconds, then a 16-bit counter. The low ten bits of
 * the counter identify the member that issued it ({@link #SUFFIXES}). Timestamps are not negative until the year 6429,
 * so they compare as plain longs. 0 means none.
 */
public final class Hlc {
    public static final int COUNTER_BITS = 16;
    public static final int MAX_COUNTER = (1 << COUNTER_BITS) - 1;
    public static final long MAX_MILLIS = (1L << 47) - 1;

    /** The number of member suffixes. Stores that can write the same key have different suffixes. */
    public static final int SUFFIXES = 1 << 10;

    private Hlc() {}

    /**
     * @param millis 0..{@link #MAX_MILLIS}
     * @param counter 0..{@link #MAX_COUNTER}
     * @throws IllegalArgumentException outside the ranges
     */
    public static long of(long millis, int counter) {
        if (millis < 0 || millis > MAX_MILLIS) {
            throw new IllegalArgumentException("HLC milliseconds " + millis + ": 0.." + MAX_MILLIS + " is allowed");
        }
        if (counter < 0 || counter > MAX_COUNTER) {
            throw new IllegalArgumentException("HLC counter " + counter + ": 0.." + MAX_COUNTER + " is allowed");
        }
        return millis << COUNTER_BITS | counter;
    }

    /** The epoch milliseconds of a timestamp. */
    public static long millis(long hlc) {
        return hlc >>> COUNTER_BITS;
    }

    /** The counter of a timestamp, 0..{@link #MAX_COUNTER}. */
    public static int counter(long hlc) {
        return (int) (hlc & MAX_COUNTER);
    }

    /**
     * The smallest timestamp at or after {@code least} with the given member suffix.
     *
     * @param suffix 0..{@link #SUFFIXES} - 1
     */
    static long ceilToSuffix(int suffix, long least) {
        if (suffix < 0 || suffix >= SUFFIXES) {
            throw new IllegalArgumentException("timestamp suffix is " + suffix + ", but must be 0.." + (SUFFIXES - 1));
        }
        long timestamp = least & -SUFFIXES | suffix;
        return timestamp >= least ? timestamp : timestamp + SUFFIXES;
    }

    /** Formats a timestamp for logs as {@code millis+counter}. */
    public static String text(long hlc) {
        return millis(hlc) + "+" + counter(hlc);
    }
}
