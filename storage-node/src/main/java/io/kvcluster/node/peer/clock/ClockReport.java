package io.kvcluster.node.peer.clock;

/**
 * The skew between this node's wall clock and those of its peers.
 *
 * @param skewed whether the clock differs from a majority of the members by more than {@code
 *     Limits.MAX_CLOCK_OFFSET_MILLIS}; the node must not coordinate requests while this is true
 * @param offsetMillis the largest offset of any peer, positive if the peer is ahead; 0 if no peer is reachable
 * @param message human-readable description; empty while all clocks are close
 */
public record ClockReport(boolean skewed, long offsetMillis, String message) {
    static final ClockReport UNKNOWN = new ClockReport(false, 0, "");
}
