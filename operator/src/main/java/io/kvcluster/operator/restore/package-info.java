/**
 * The decisions of a restore. Pure; all state is in the plan's ConfigMap, the ring and the nodes' reports.
 *
 * <ol>
 *   <li>Before the first ring, a node makes a plan, which is stored as a {@link io.kvcluster.operator.restore.StoredPlan}.
 *       It is made again if the spec changes.
 *   <li>The first ring is leaderless and names the plan's hash in {@code loading}. From then on the plan is fixed.
 *   <li>{@link io.kvcluster.operator.restore.Import} assigns the source partitions to the members.
 *   <li>When all are loaded, the next ring clears {@code loading}. Changes of mode and defaults follow.
 * </ol>
 */
@NullMarked
package io.kvcluster.operator.restore;

import org.jspecify.annotations.NullMarked;
