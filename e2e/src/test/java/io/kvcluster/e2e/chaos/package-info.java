/**
 * The chaos suite: clients run against real processes during faults and spec changes, then the results are checked.
 *
 * <ol>
 *   <li>{@link ChaosE2E} starts the {@link Populations} of clients and three concurrent lanes that share a {@link ChaosState}. {@link NodeLane}
 *       injects node faults, {@link ControlPlaneLane} kills the operator and stops the API server, and {@link ChangeLane} edits the spec, restarts
 *       pods and deletes disks.
 *   <li>{@link ClusterHealth} detects when the ring has the desired shape and every member serves. {@link Probes} writes extra keys during a node
 *       fault and measures the time until every replica has them.
 *   <li>After faults and clients have stopped, {@link ReplicaReader} reads every key from every replica until they agree, and
 *       {@link io.kvcluster.e2e.cluster.Digests} compares whole partitions.
 *   <li>{@link io.kvcluster.e2e.watch.WatchWorkload} watches all keys from the start, and now compares its caches with the store.
 *   <li>{@link CopyCheck} compares the restored backup, and the secondary if there is a link, with the store.
 *   <li>{@link CutCheck} compares restores to times during the faults with the histories.
 *   <li>{@link RecoveryCheck} reads and writes every key at every level.
 *   <li>{@link RecoveryDrills} runs each {@link Drill} on each {@link DrillCluster}: {@link DrillFaults} injects the fault, a {@link Ledger} holds
 *       the allowed values, and the recovery check follows.
 *   <li>{@link ChaosChecker} checks the {@link ChaosRun} for violated guarantees and insufficient coverage.
 *   <li>{@link ChaosReport} writes the results to the {@link ChaosPage}.
 * </ol>
 */
@NullMarked
package io.kvcluster.e2e.chaos;

import org.jspecify.annotations.NullMarked;
