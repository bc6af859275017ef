package io.kvcluster.node.warmup;

import io.kvcluster.node.seams.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells an outage from a lack of heartbeats. A node has none just after its start. On a busy machine, it can also read
 * none for seconds, and then considers all of its peers down. Poll it regularly, from one loop.
 */
final class OutageDetector {
    private static final long STALL_NANOS = Duration.ofMillis(500).toNanos();

    /** The time that the node needs after a stall to read the heartbeats and to reopen links. */
    private static final long RECOVERY_NANOS = Duration.ofSeconds(3).toNanos();

    /** A node that keeps stalling must not lengthen a real outage by more than this. */
    private static final long MAX_DOUBT_NANOS = Duration.ofSeconds(5).toNanos();

    /** The longer limit after handshakes have timed out. A node without links cannot serve a quorum anyway. */
    private static final long MAX_UNLINKED_DOUBT_NANOS = Duration.ofSeconds(15).toNanos();

    private final WarmUp.Host host;
    private final Clock clock;
    private final AtomicInteger pendingProbes = new AtomicInteger();
    private long probedNanos;
    private long stalledNanos;
    private long servedNanos;
    private long maxDoubtNanos = MAX_DOUBT_NANOS;

    OutageDetector(WarmUp.Host host, Clock clock) {
        this.host = host;
        this.clock = clock;
        this.stalledNanos = clock.nanos() - RECOVERY_NANOS;
        this.servedNanos = clock.nanos();
    }

    boolean isOutage() {
        long now = clock.nanos();
        probeLoops(now);
        if (!host.clientsAreWaiting()) {
            servedNanos = now;
            maxDoubtNanos = MAX_DOUBT_NANOS;
            return false;
        }
        boolean unlinked = host.isUnlinkedAfterTimeout();
        if (unlinked) {
            maxDoubtNanos = MAX_UNLINKED_DOUBT_NANOS;
        }
        boolean inDoubt = unlinked || host.awaitsFirstHeartbeat() || now - stalledNanos < RECOVERY_NANOS;
        return !inDoubt || now - servedNanos >= maxDoubtNanos;
    }

    private void probeLoops(long now) {
        if (pendingProbes.get() == 0) {
            probedNanos = now;
            pendingProbes.set(host.coreLoops().size());
            host.coreLoops().forEach(loop -> loop.post(pendingProbes::decrementAndGet));
        } else if (now - probedNanos >= STALL_NANOS) {
            stalledNanos = now;
        }
    }
}
