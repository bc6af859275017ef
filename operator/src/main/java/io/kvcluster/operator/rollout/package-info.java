/**
 * Rolling restarts. {@link io.kvcluster.operator.rollout.Rollout} selects the next pod to restart, or explains why none
 * can. It performs no I/O.
 *
 * <p>A pod that is not serving restarts immediately, because the new template may fix it. Other pods restart one at a
 * time, after the previous pod has caught up and only if all their partitions keep their quorums.
 */
@NullMarked
package io.kvcluster.operator.rollout;

import org.jspecify.annotations.NullMarked;
