package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Handshake.Progress;

/**
 * Tracks the highest incarnation and durable LSN that a store has reported, to detect restored volumes.
 *
 * <p>A store without an open link must report at least the highest values seen so far. While a link is open, a Hello or
 * heartbeat on another link may have been queued before the newest report, so its LSN may be stale by up to the
 * handshake timeout. Peer loop only.
 */
final class StoreProgress {
    private final long handshakeNanos;
    private Progress highest = Progress.UNKNOWN;
    private long recentLsn;
    private long recentSinceNanos;
    private long previousLsn;

    /** @param handshakeNanos the maximum age of a report when it is validated */
    StoreProgress(long handshakeNanos, long nowNanos) {
        this.handshakeNanos = handshakeNanos;
        this.recentSinceNanos = nowNanos;
    }

    Progress highest() {
        return highest;
    }

    void update(int incarnation, long durableLsn, long nowNanos) {
        rotate(nowNanos);
        highest = highest.max(incarnation, durableLsn);
    }

    /**
     * Returns the lowest values that the store may report now.
     *
     * @param linked whether another link to the store is open
     */
    Progress minimum(boolean linked, long nowNanos) {
        rotate(nowNanos);
        return linked ? new Progress(highest.incarnation(), previousLsn) : highest;
    }

    private void rotate(long nowNanos) {
        if (nowNanos - recentSinceNanos >= handshakeNanos) {
            previousLsn = recentLsn;
            recentLsn = highest.durableLsn();
            recentSinceNanos = nowNanos;
        }
    }
}
