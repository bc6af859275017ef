package io.kvcluster.ring.change;

/**
 * Per-member limits on concurrent partition moves.
 *
 * @param in maximum number of partitions that a member receives at a time
 * @param out maximum number of partitions that a member hands off at a time
 */
public record Pace(int in, int out) {
    public static final int MAX = 64;

    public Pace {
        if (in < 1 || in > MAX || out < 1 || out > MAX) {
            throw new IllegalArgumentException(
                    "move limits are in=" + in + ", out=" + out + ", but each must be in 1.." + MAX);
        }
    }

    public static Pace defaults() {
        return new Pace(8, 8);
    }
}
