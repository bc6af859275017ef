package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;

/**
 * The options of {@link KvClient#lock(ByteString, LockOptions)}. Start with {@link #of}. The constructor and the copy
 * methods throw {@link IllegalArgumentException} for a value that is out of range.
 *
 * @param ttl the duration of the lease, from 5 s to 24 h; a holder that crashes blocks the lock for this long
 * @param maxWait how long to wait for another holder, from zero to 365 days; empty for no limit
 * @param holder a description of this process for other clients, such as a leader's address; at most 4,096 bytes
 */
public record LockOptions(Duration ttl, Optional<Duration> maxWait, ByteString holder) {
    /** Leaves 3 s after the clock margin, which is enough to renew across a Raft election. */
    private static final Duration MIN_TTL = Duration.ofSeconds(5);

    private static final Duration MAX_TTL = Duration.ofHours(24);
    private static final Duration MAX_WAIT = Duration.ofDays(365);
    private static final int MAX_HOLDER_BYTES = 4096;

    /** The clock offset that the nodes tolerate. The cluster's clock can jump forward by this much. */
    private static final Duration CLOCK_JUMP = Duration.ofSeconds(2);

    /** Allows for clock rates that differ by 0.1%. */
    private static final int CLOCK_DRIFT_DIVISOR = 1000;

    public LockOptions {
        if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
            throw new IllegalArgumentException(
                    "ttl is " + inSeconds(ttl) + ", but a lock's TTL must be between 5 s and 24 h");
        }
        if (maxWait.isPresent() && (maxWait.get().isNegative() || maxWait.get().compareTo(MAX_WAIT) > 0)) {
            throw new IllegalArgumentException(
                    "the maximum wait is " + inSeconds(maxWait.get()) + ", but must be between 0 and 365 days");
        }
        if (holder.size() > MAX_HOLDER_BYTES) {
            throw new IllegalArgumentException(
                    "holder has " + holder.size() + " bytes, but may have at most " + MAX_HOLDER_BYTES);
        }
    }

    private static String inSeconds(Duration duration) {
        return BigDecimal.valueOf(duration.getSeconds())
                        .add(BigDecimal.valueOf(duration.getNano(), 9))
                        .stripTrailingZeros()
                        .toPlainString()
                + " s";
    }

    /** Returns options with this TTL, no limit on the wait and an empty holder description. */
    public static LockOptions of(Duration ttl) {
        return new LockOptions(ttl, Optional.empty(), ByteString.EMPTY);
    }

    /** Returns a copy with this maximum wait. Zero acquires the lock only if it is free. */
    public LockOptions withMaxWait(Duration newMaxWait) {
        return new LockOptions(ttl, Optional.of(newMaxWait), holder);
    }

    /** Returns a copy with this holder description. Other clients read it with {@link KvLock#holderOf}. */
    public LockOptions withHolder(ByteString newHolder) {
        return new LockOptions(ttl, maxWait, newHolder);
    }

    /**
     * Returns how long the holder relies on a lease, counted from before it sent the write: the TTL minus 2 s and 0.1%
     * for clock errors.
     */
    public Duration validity() {
        return ttl.minus(CLOCK_JUMP).minus(ttl.dividedBy(CLOCK_DRIFT_DIVISOR));
    }
}
