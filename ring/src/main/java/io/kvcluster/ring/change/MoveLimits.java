package io.kvcluster.ring.change;

/**
 * Per-member limits on concurrent partition moves.
 *
 * @param maxIncoming maximum number of partitions that a member receives at a time
 * @param maxOutgoing maximum number of partitions that a member hands off at a time
 */
public record MoveLimits(int maxIncoming, int maxOutgoing) {
    public static final int MAX = 64;

    public MoveLimits {
        if (maxIncoming < 1 || maxIncoming > MAX || maxOutgoing < 1 || maxOutgoing > MAX) {
            throw new IllegalArgumentException(
                    "move limits are in=" + maxIncoming + ", out=" + maxOutgoing + ", but each must be in 1.." + MAX);
        }
    }

    public static MoveLimits defaults() {
        return new MoveLimits(8, 8);
    }
}
