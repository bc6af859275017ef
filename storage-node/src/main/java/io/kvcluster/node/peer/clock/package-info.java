/**
 * Detects clock skew between this node and the other members, and limits its effect on HLC timestamps (ADR 25).
 *
 * <p>{@link io.kvcluster.node.peer.clock.ClockSkewMonitor} compares the local wall clock with the wall clocks in the peers'
 * heartbeats. It keeps {@link io.kvcluster.node.peer.clock.CorrectedClock}, the physical time source of the HLC, within
 * 500 ms of the median, and publishes a {@link io.kvcluster.node.peer.clock.ClockReport}. A node whose clock is too far
 * from the median does not coordinate requests until the clocks agree again.
 *
 * <p>Comparisons run on the peer loop. The corrected time and the report can be read from any thread. This package
 * must not import {@code peer}; it accesses peers through {@link io.kvcluster.node.peer.clock.ClockPeer}.
 */
@NullMarked
package io.kvcluster.node.peer.clock;

import org.jspecify.annotations.NullMarked;
