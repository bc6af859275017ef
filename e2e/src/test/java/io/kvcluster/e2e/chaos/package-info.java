/**
 * Chaos on real processes: clients work while everything breaks and changes; afterwards {@code Judge} checks the promises of the store.
 *
 * <ol>
 *   <li>{@link io.kvcluster.e2e.chaos.ChaosE2E} starts {@code Populations} of clients and three lanes on one {@code ChaosState}: {@code NodeLane}
 *       breaks nodes by its {@code FaultInjector}, {@code ControlPlaneLane} kills the operator and takes the API server away, {@code ChangeLane}
 *       changes members, copies and quorums, restarts pods in order ({@code Restarts}) and loses disks ({@code LostDisks});
 *   <li>{@code ClusterHealth} tells when a ring has the desired shape and every member serves; {@code Probes} write extra keys while a node is
 *       broken, and measure the time until every replica has them;
 *   <li>when faults and clients have stopped, {@code ReplicaReader} reads every key from every disk until all are equal, and {@link io.kvcluster.e2e.cluster.Digests}
 *       compares whole partitions;
 *   <li>{@code RecoveryCheck} reads and writes every key at every level;
 *   <li>{@code RecoveryDrills} runs each {@code Drill} on each {@code DrillCluster}: {@code DrillFaults} injects the fault, a {@code Ledger} holds
 *       the allowed values, and {@code RecoveryCheck} follows;
 *   <li>{@code Judge} looks for broken promises in the {@code ChaosRun}, and for a run that shows too little;
 *   <li>{@code FaultFigures}, {@code Availability}, {@code RecoveryReport}, {@code Timeline}, {@code TimelinePlot} and {@code ChaosReport} write the report, on the {@code ChaosPage}.
 * </ol>
 */
@NullMarked
package io.kvcluster.e2e.chaos;

import org.jspecify.annotations.NullMarked;
