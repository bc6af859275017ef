/**
 * Runs one client operation across a partition's replicas. {@link io.kvcluster.node.coordinator.Coordinator} wraps each
 * command in an {@link io.kvcluster.node.coordinator.Execution}, posts it to the partition's core loop, and selects a
 * {@link io.kvcluster.node.coordinator.Protocol}.
 *
 * <p>{@link io.kvcluster.node.coordinator.QuorumProtocol} serves leaderless keys:
 * <ul>
 * <li>{@link io.kvcluster.node.coordinator.QuorumWrite} queries a majority for the highest version (at quorum and all),
 * assigns a timestamp, appends locally, sends the record to the other replicas, and succeeds after W acknowledgements.
 * <li>{@link io.kvcluster.node.coordinator.QuorumRead} reads R replicas and merges the results. At quorum and above, it
 * writes the result back to enough replicas before it returns.
 * <li>{@link io.kvcluster.node.coordinator.Forward} passes the command to a replica if this node is not one.
 * </ul>
 *
 * <p>This is the multi-writer register of Attiya, Bar-Noy and Dolev (1995), with Lynch and Shvartsman's query phase.
 * {@link io.kvcluster.node.coordinator.PeerRequests} is the replica's side of these messages.
 *
 * <p>{@link io.kvcluster.node.coordinator.StrongProtocol} and {@link
 * io.kvcluster.node.coordinator.SingleLeaderProtocol} send the command to the partition's Raft leader with a {@link
 * io.kvcluster.node.coordinator.LeaderRequest}.
 */
@NullMarked
package io.kvcluster.node.coordinator;

import org.jspecify.annotations.NullMarked;
