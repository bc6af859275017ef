/**
 * Plans the ring changes that lead from the current ring to the spec (ADR 19, 22). All classes are free of I/O.
 * <ol>
 * <li>{@link io.kvcluster.operator.moves.DesiredMembers} derives the target members and replication factor from the
 * spec in every reconciliation, so reverting the spec needs no special handling.
 * <li>{@link io.kvcluster.operator.moves.StoreReports} collects the stores' reports. A missing report never allows an
 * action.
 * <li>{@link io.kvcluster.operator.moves.RingMoves} feeds both to the state machine in module {@code ring}, and returns
 * the next ring or the waits, and the progress.
 * <li>{@link io.kvcluster.operator.moves.PodRemoval} allows a pod's removal once its store has left the ring and
 * reported that it is drained. A PVC label records that report, so it survives pod and operator restarts.
 * </ol>
 */
@NullMarked
package io.kvcluster.operator.moves;

import org.jspecify.annotations.NullMarked;
