package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.clock.HlcObserver;
import io.kvcluster.node.replica.NodeTime;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.HlcClock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The node-wide HLC, which peer frames carry and advance. Each core loop issues timestamps from its own clock and
 * follows this one. Thread-safe.
 */
public final class NodeHlc implements HlcObserver, NodeTime {
    private final LongSupplier wallMillis;
    private final AtomicLong greatest;
    private final AtomicLong passed;
    private final AtomicLong agreed;
    private final long floor;

    /**
     * @param wallMillis the cluster time agreed among the members
     * @param floor all timestamps exceed it; the store's last reservation before the restart
     */
    public NodeHlc(LongSupplier wallMillis, long floor) {
        this.wallMillis = wallMillis;
        this.floor = floor;
        this.greatest = new AtomicLong(floor);
        this.passed = new AtomicLong(floor);
        this.agreed = new AtomicLong(floor);
    }

    /** A clock for one loop. */
    public HlcClock newClock() {
        return new HlcClock(wallMillis, floor);
    }

    @Override
    public long greatest() {
        return greatest.get();
    }

    @Override
    public long lowerBound() {
        return passed.get();
    }

    @Override
    public void recordIssued(long timestamp) {
        raise(greatest, timestamp);
    }

    @Override
    public void advancePast(long timestamp) {
        raise(greatest, timestamp);
        raise(passed, timestamp);
    }

    @Override
    public long current() {
        return Math.max(greatest.get(), wall());
    }

    /** How far the HLC is ahead of the members' clocks. It stands still until they have caught up. */
    public long aheadMillis() {
        return Math.max(0, Hlc.millis(greatest.get()) - wallMillis.getAsLong());
    }

    /** The current time for a decision, such as an expiry. Every later frame carries at least this timestamp. */
    public long moment() {
        long now = current();
        raise(greatest, now);
        return now;
    }

    @Override
    public boolean tryObserve(long hlc) {
        if (!accepts(hlc)) {
            return false;
        }
        advancePast(hlc);
        return true;
    }

    /**
     * Compares with the wall clock. The HLC advances with every accepted timestamp, so a limit relative to it would
     * follow a fast clock without bound.
     */
    @Override
    public boolean accepts(long hlc) {
        return hlc >= 0 && (hlc <= greatest.get() || isNear(hlc, Math.max(wall(), agreed.get())));
    }

    @Override
    public void recordAgreed(long hlc) {
        if (hlc > 0 && !isNear(hlc, wall())) {
            raise(agreed, hlc);
        }
    }

    private static boolean isNear(long hlc, long time) {
        return Hlc.millis(hlc) - Hlc.millis(time) <= Limits.MAX_CLOCK_OFFSET_MILLIS;
    }

    private static void raise(AtomicLong to, long timestamp) {
        long seen = to.get();
        while (seen < timestamp && !to.compareAndSet(seen, timestamp)) {
            seen = to.get();
        }
    }

    private long wall() {
        return Math.clamp(wallMillis.getAsLong(), 0, Hlc.MAX_MILLIS) << Hlc.COUNTER_BITS;
    }
}
