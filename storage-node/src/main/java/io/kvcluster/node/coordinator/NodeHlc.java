package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.clock.HlcObserver;
import io.kvcluster.node.replica.NodeTime;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.HlcClock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The greatest stamp that the node has given or seen: what frames carry and move. Each core loop stamps with a clock of its
 * own and follows this one. Any thread.
 */
public final class NodeHlc implements HlcObserver, NodeTime {
    private final LongSupplier wallMillis;
    private final AtomicLong greatest;
    private final AtomicLong passed;
    private final AtomicLong agreed;
    private final long floor;

    /**
     * @param wallMillis the members' time
     * @param floor no stamp at or below it may be given: the store's reservation of earlier lives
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
    public long passed() {
        return passed.get();
    }

    @Override
    public void given(long stamp) {
        raise(greatest, stamp);
    }

    @Override
    public void pass(long stamp) {
        raise(greatest, stamp);
        raise(passed, stamp);
    }

    @Override
    public long current() {
        return Math.max(greatest.get(), wall());
    }

    /** The time of a decision. Every frame that leaves afterwards carries at least this. */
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
        pass(hlc);
        return true;
    }

    /** Not "near the own HLC": that moves with each stamp it takes, and so would follow a fast clock wherever that goes. */
    @Override
    public boolean accepts(long hlc) {
        return hlc >= 0 && (hlc <= greatest.get() || isNear(hlc, Math.max(wall(), agreed.get())));
    }

    @Override
    public void agreed(long hlc) {
        if (hlc > 0 && !isNear(hlc, wall())) {
            raise(agreed, hlc);
        }
    }

    private static boolean isNear(long hlc, long time) {
        return Hlc.millis(hlc) - Hlc.millis(time) <= Limits.MAX_CLOCK_OFFSET_MILLIS;
    }

    private static void raise(AtomicLong to, long stamp) {
        long seen = to.get();
        while (seen < stamp && !to.compareAndSet(seen, stamp)) {
            seen = to.get();
        }
    }

    private long wall() {
        return Math.clamp(wallMillis.getAsLong(), 0, Hlc.MAX_MILLIS) << Hlc.COUNTER_BITS;
    }
}
