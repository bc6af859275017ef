package io.kvcluster.client;

import java.util.concurrent.TimeUnit;

/**
 * The schedule of a lease. The figures in the comments are for a TTL of 10 s.
 *
 * @param validityNanos see {@link LockOptions#validity}
 */
record LeaseTimes(long validityNanos) {
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** 2 s. */
    long renewalIntervalNanos() {
        return validityNanos / 4;
    }

    /** 1 s, so that several attempts fit into the lease if a node does not respond. */
    long renewalTimeoutNanos() {
        return Math.clamp(validityNanos / 8, MIN_TIMEOUT_NANOS, MAX_TIMEOUT_NANOS);
    }

    /** 2 s. The first request may have to connect, open the Raft group and promote the key. */
    long acquireTimeoutNanos() {
        return Math.clamp(validityNanos / 4, MIN_TIMEOUT_NANOS, MAX_TIMEOUT_NANOS);
    }

    /** The pause after this many consecutive failures: 25 ms to 200 ms. */
    static long backoffNanos(int failures) {
        return FIRST_BACKOFF_NANOS << Math.clamp(failures - 1, 0, 3);
    }
}
