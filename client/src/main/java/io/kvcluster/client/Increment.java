package io.kvcluster.client;

import java.time.Duration;

/**
 * A change of a counter. Start with {@link #by(long)}.
 *
 * @param amount the number to add; may be negative
 * @param min the lowest result that is allowed
 * @param max the highest result that is allowed
 * @param ttl the time to live if the counter has none yet, or zero for no expiry
 */
public record Increment(long amount, long min, long max, Duration ttl) {
    /** @throws IllegalArgumentException if {@code min} exceeds {@code max}, or the TTL is out of range */
    public Increment {
        if (min > max) {
            throw new IllegalArgumentException("min is " + min + ", but must be at most max, which is " + max);
        }
        RequestOptions.ttlMillis(ttl);
    }

    /** Returns an increment without bounds or a TTL. */
    public static Increment by(long amount) {
        return new Increment(amount, Long.MIN_VALUE, Long.MAX_VALUE, Duration.ZERO);
    }

    /** Returns a copy that fails if the result would be lower. */
    public Increment atLeast(long newMin) {
        return new Increment(amount, newMin, max, ttl);
    }

    /** Returns a copy that fails if the result would be higher. */
    public Increment atMost(long newMax) {
        return new Increment(amount, min, newMax, ttl);
    }

    /** Returns a copy with this time to live, from 1 ms to 3650 days. An existing key keeps its expiry time. */
    public Increment lasting(Duration newTtl) {
        return new Increment(amount, min, max, newTtl);
    }
}
