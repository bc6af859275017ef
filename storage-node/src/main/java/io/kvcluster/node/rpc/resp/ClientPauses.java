package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.seams.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Measures the pauses between a connection's last reply and its next command. A stopping node closes the connection
 * early in a pause: after the commands that follow each other directly, and long before the next one is due.
 */
final class ClientPauses {
    /** A younger connection may still be in its client's handshake. */
    private static final long MIN_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Clock clock;
    private final long openedNanos;
    private long beganNanos;
    private boolean pausing;
    private long count;

    /** The longest recent pause. It decays with each shorter one. */
    private long longestNanos;

    ClientPauses(Clock clock) {
        this.clock = clock;
        this.openedNanos = clock.nanos();
    }

    /** Call when every command has its reply. Returns false if the pause had already begun. */
    boolean begin() {
        if (pausing) {
            return false;
        }
        pausing = true;
        beganNanos = clock.nanos();
        return true;
    }

    /** Call when input arrives. */
    void end() {
        longestNanos = Math.max(pausing ? clock.nanos() - beganNanos : 0, longestNanos - longestNanos / 8);
        pausing = false;
        count++;
    }

    /** Changes whenever input arrives. */
    long count() {
        return count;
    }

    boolean areKnown() {
        return clock.nanos() - openedNanos >= MIN_AGE_NANOS;
    }

    /** Whether the client would send its next command before it notices a close that follows the reply. */
    boolean areTooShort() {
        return closeDelayNanos() < MIN_DELAY_NANOS;
    }

    long closeDelayNanos() {
        return Math.min(longestNanos / 4, MAX_DELAY_NANOS);
    }
}
