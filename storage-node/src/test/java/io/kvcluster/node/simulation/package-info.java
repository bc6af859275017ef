/**
 * Deterministic simulation of a whole cluster, in one thread and in virtual time. Production {@link
 * io.kvcluster.node.NodeCore}s run on simulated machines and a simulated network, with clients, an operator and faults.
 * <ol>
 * <li>{@code SimPlan} holds the parameters derived from the seed.
 * <li>{@code SimCluster} holds the network and the machines. A {@code SimMachine} can crash, pause and lose power.
 * <li>{@code Clients}, {@code SimOperator} and {@code Faults} generate load, ring changes and faults.
 * <li>{@code Simulation} runs them, waits for the cluster to converge and reads every key a final time.
 * <li>{@code RecoverySimulation} adds one of the {@code Disasters}. An {@code Administrator} confirms a forced recovery
 * if the {@code Losses} justify it.
 * <li>{@code ServiceCheck} ends every run by reading and writing every key at every level.
 * <li>{@code Checks} validates the client history. {@code Mark} records which branches a run covered.
 * <li>{@code SimRuns} runs many seeds in parallel, or replays one with its trace.
 * </ol>
 *
 * <p>A run must depend only on its seed. Do not use real time, unseeded randomness or the iteration order of hash
 * tables.
 */
@NullMarked
package io.kvcluster.node.simulation;

import org.jspecify.annotations.NullMarked;
