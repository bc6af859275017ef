package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Handshake.Known;

/**
 * Tracks the highest incarnation and durable LSN that a store has reported, to detect restored volumes.
 *
 * <p>A store without an open link must report at least the highest values seen so far. While a link is open, a Hello or
 * heartbeat on another link may have been queued before the newest report, so its LSN may be stale by up to the
 * handshake timeout. Peer loop only.
 */
final class StoreProgress {
    private final long handshakeNanos;
    private Known most = Known.NOTHING;
    private long lately;
    private long latelySinceNanos;
    private long before;

    /** @param handshakeNanos the maximum age of a report when it is validated */
    StoreProgress(long handshakeNanos, long nowNanos) {
        this.handshakeNanos = handshakeNanos;
        this.latelySinceNanos = nowNanos;
    }

    Known most() {
        return most;
    }

    void told(int incarnation, long durableLsn, long nowNanos) {
        age(nowNanos);
        most = most.plus(incarnation, durableLsn);
    }

    /**
     * Returns the lowest values that the store may report now.
     *
     * @param linked whether another link to the store is open
     */
    Known least(boolean linked, long nowNanos) {
        age(nowNanos);
        return linked ? new Known(most.incarnation(), before) : most;
    }

    private void age(long nowNanos) {
        if (nowNanos - latelySinceNanos >= handshakeNanos) {
            before = lately;
            lately = most.durableLsn();
            latelySinceNanos = nowNanos;
        }
    }
}
