package io.kvcluster.node.peer;

import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter. The limit doubles from the minimum to the maximum; each delay is random between half
 * the limit and the limit.
 */
final class Backoff {
    private final long minNanos;
    private final long maxNanos;
    private final RandomGenerator random;
    private int attempts;

    Backoff(long minNanos, long maxNanos, RandomGenerator random) {
        this.minNanos = minNanos;
        this.maxNanos = maxNanos;
        this.random = random;
    }

    long nextNanos() {
        long wait = Math.min(maxNanos, minNanos << Math.min(attempts, 20));
        attempts++;
        return wait / 2 + random.nextLong(wait / 2 + 1);
    }

    int attempts() {
        return attempts;
    }

    void reset() {
        attempts = 0;
    }
}
