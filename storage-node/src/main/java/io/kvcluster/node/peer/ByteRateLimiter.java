package io.kvcluster.node.peer;

/**
 * Limits throughput in bytes per second. Bytes are charged after the transfer, and a burst of 100 ms is allowed. Not
 * thread-safe.
 */
public final class ByteRateLimiter {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long BURST_NANOS = NANOS_PER_SECOND / 10;

    private final long bytesPerSecond;
    private long paidUntilNanos;

    public ByteRateLimiter(long bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.paidUntilNanos = nowNanos;
    }

    public void charge(int bytes, long nowNanos) {
        paidUntilNanos = Math.max(paidUntilNanos, nowNanos) + bytes * NANOS_PER_SECOND / bytesPerSecond;
    }

    /** Returns the delay before the next transfer, or 0 if there is none. */
    public long waitNanos(long nowNanos) {
        return Math.max(0, paidUntilNanos - nowNanos - BURST_NANOS);
    }
}
