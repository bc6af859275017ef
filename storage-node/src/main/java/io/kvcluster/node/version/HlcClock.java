package io.kvcluster.node.version;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * A hybrid logical clock. Each timestamp exceeds all that the clock issued or observed before, and follows the wall
 * clock when that is ahead. No timestamp exceeds the <em>ceiling</em>, which the owner raises after making a
 * reservation durable. A restarted store starts above its last reservation, so it never reuses a timestamp.
 *
 * <p>Each timestamp ends with its store's member suffix, so two stores never issue the same timestamp for a key (ADR
 * 24). That leaves {@link #PER_MILLI} timestamps per millisecond. Not thread-safe.
 */
public final class HlcClock {
    /**
     * How far a reservation extends into the future. A restarted store starts above its last reservation, so this value
     * plus the clock offset must stay below {@link io.kvcluster.node.command.Limits#MAX_CLOCK_OFFSET_MILLIS}. Otherwise
     * peers would refuse the store until their clocks caught up.
     */
    public static final long RESERVE_MILLIS = 500;

    /** A reservation is renewed when less than this remains. */
    public static final long RENEW_MILLIS = RESERVE_MILLIS / 2;

    /** The distance between consecutive timestamps with the same suffix. */
    public static final int STEP = Hlc.SUFFIXES;

    /** Timestamps per millisecond. A clock that issues more runs ahead of the wall clock. */
    public static final int PER_MILLI = (Hlc.MAX_COUNTER + 1) / STEP;

    private final LongSupplier wallMillis;
    private long last;
    private long ceiling;
    private long requested;
    /** The wall time at which the latest reservation became durable. */
    private long reservedAt;

    /**
     * @param wallMillis epoch milliseconds; may jump, stall or go backward
     * @param floor all timestamps exceed it; it is also the initial ceiling, so the first timestamp needs a reservation
     */
    public HlcClock(LongSupplier wallMillis, long floor) {
        requireTimestamp(floor);
        this.wallMillis = wallMillis;
        this.last = floor;
        this.ceiling = floor;
        this.requested = floor;
    }

    /**
     * Issues a timestamp, or returns empty if the ceiling is reached and {@link #reserved} must be called first.
     *
     * @param suffix this store's member suffix, 0..{@link Hlc#SUFFIXES} - 1
     */
    public OptionalLong next(int suffix) {
        long next = Hlc.ceilToSuffix(suffix, Math.max(last + 1, wall()));
        if (next > ceiling) {
            // If the reservation is late, lag behind the wall clock instead of blocking writes.
            next = Hlc.ceilToSuffix(suffix, last + 1);
        }
        if (next > ceiling) {
            return OptionalLong.empty();
        }
        last = next;
        return OptionalLong.of(next);
    }

    /** Whether {@link #next} can issue a timestamp now, with any suffix. */
    public boolean isReady() {
        return ceiling - last >= STEP;
    }

    /** Advances past a trusted timestamp: one from the local log, or one that was already validated. */
    public void observe(long timestamp) {
        requireTimestamp(timestamp);
        last = Math.max(last, timestamp);
    }

    /** Discards the rest of a reservation that ran out while the clock was idle. Its timestamps would lose conflicts with earlier writes. */
    private void catchUp(long wall) {
        if (requested <= ceiling
                && wall > ceiling
                && wall - Math.max(last, reservedAt) > RESERVE_MILLIS << Hlc.COUNTER_BITS) {
            last = wall - 1;
        }
    }

    /** The current HLC time, without issuing a timestamp. No issued or observed timestamp is higher. */
    public long now() {
        return Math.max(last, wall());
    }

    /** The highest timestamp issued or observed. */
    public long last() {
        return last;
    }

    /**
     * The reservation that the owner should make durable and pass to {@link #reserved}; empty if enough is reserved or
     * requested. Call after issuing or observing a timestamp.
     */
    public OptionalLong reservationWanted() {
        long now = now();
        if (Math.max(ceiling, requested) - now >= RENEW_MILLIS << Hlc.COUNTER_BITS) {
            return OptionalLong.empty();
        }
        catchUp(wall());
        requested = now + (RESERVE_MILLIS << Hlc.COUNTER_BITS);
        return OptionalLong.of(requested);
    }

    /** Raises the ceiling to a durable reservation. A lower value than before is ignored. */
    public void reserved(long upTo) {
        requireTimestamp(upTo);
        ceiling = Math.max(ceiling, upTo);
        reservedAt = wall();
    }

    private long wall() {
        return Math.clamp(wallMillis.getAsLong(), 0, Hlc.MAX_MILLIS) << Hlc.COUNTER_BITS;
    }

    private static void requireTimestamp(long timestamp) {
        if (timestamp < 0) {
            throw new IllegalArgumentException("HLC " + timestamp + ": a timestamp must not be negative");
        }
    }
}
