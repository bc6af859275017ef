package io.kvcluster.node.seams;

/** The clock of a simulated machine: virtual time with a configurable drift and an adjustable wall-clock offset. */
public final class SimClock implements Clock {
    /** The wall-clock time at which virtual time starts: 2030-01-01. */
    public static final long START_MILLIS = 1_893_456_000_000L;

    private final SimWorld world;
    private long offsetMillis;
    private long driftPerMillion;

    public SimClock(SimWorld world) {
        this.world = world;
    }

    public void offsetMillis(long offset) {
        offsetMillis = offset;
    }

    public long offsetMillis() {
        return offsetMillis;
    }

    /**
     * Sets how fast the clock runs ahead, in parts per million. Call it before the first reading, or the clock may go
     * backwards.
     */
    public void driftPerMillion(long drift) {
        driftPerMillion = drift;
    }

    @Override
    public long wallMillis() {
        return START_MILLIS + offsetMillis + nanos() / 1_000_000;
    }

    @Override
    public long nanos() {
        long world = this.world.nanos();
        return world + world / 1_000_000 * driftPerMillion;
    }

    /** Converts a duration on this clock to virtual time. */
    long worldNanos(long duration) {
        return duration - duration / 1_000_000 * driftPerMillion;
    }
}
