/**
 * Computes the next ring: membership changes and partition moves (ADR 19).
 *
 * <p>{@link io.kvcluster.ring.change.RingChange} creates the first ring and chains each later ring to its predecessor.
 * {@link io.kvcluster.ring.change.RingMachine} decides the contents of the next ring from the desired state ({@link
 * io.kvcluster.ring.change.DesiredRingState}) and the stores' reports ({@link io.kvcluster.ring.change.MemberReports}).
 *
 * <p>All progress is recorded in the ring, and a missing report never permits a step. The code is deterministic, keeps
 * no state between calls and uses no clock, randomness or I/O.
 */
@NullMarked
package io.kvcluster.ring.change;

import org.jspecify.annotations.NullMarked;
