/**
 * Reconciliation of a KvCluster. {@link io.kvcluster.operator.cluster.ClusterReconciler} runs four phases:
 * <ol>
 * <li>Observe: take an immutable snapshot of the informer caches and the node reports.
 * <li>Plan: {@link io.kvcluster.operator.cluster.Planner} is a pure function from the snapshot to steps and waits. It
 * keeps no state between reconciliations.
 * <li>Run: {@link io.kvcluster.operator.cluster.StepRunner} executes the steps. Before an irreversible step it plans
 * again from uncached reads, and runs the step only if the new plan still contains it.
 * <li>Report: write the status and events, and log each decision.
 * </ol>
 *
 * <p>Different clusters may be reconciled concurrently, but each by only one thread at a time.
 */
@NullMarked
package io.kvcluster.operator.cluster;

import org.jspecify.annotations.NullMarked;
