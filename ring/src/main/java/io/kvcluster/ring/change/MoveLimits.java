package io.kvcluster.ring.change;

import java.util.stream.IntStream;

/**
 * Per-member limits on concurrent partition moves.
 *
 * @param maxIncoming maximum number of partitions that a member receives at a time
 * @param maxOutgoing maximum number of partitions that a member hands off at a time
 * @param maxRebuilding replaces {@code maxIncoming} for a partition that has lost a replica. A node copies one partition per
 *     event loop at a time in any case. A higher limit saves the ring changes between batches, and sends new writes to the
 *     new replica from the start.
 */
public record MoveLimits(int maxIncoming, int maxOutgoing, int maxRebuilding) {
    public static final int MAX = 64;

    public MoveLimits {
        if (IntStream.of(maxIncoming, maxOutgoing, maxRebuilding).anyMatch(limit -> limit < 1 || limit > MAX)) {
            throw new IllegalArgumentException("move limits are in=" + maxIncoming + ", out=" + maxOutgoing
                    + ", rebuilding=" + maxRebuilding + ", but each must be in 1.." + MAX);
        }
    }

    public MoveLimits(int maxIncoming, int maxOutgoing) {
        this(maxIncoming, maxOutgoing, maxIncoming);
    }

    public static MoveLimits defaults() {
        return new MoveLimits(8, 8, MAX);
    }
}
