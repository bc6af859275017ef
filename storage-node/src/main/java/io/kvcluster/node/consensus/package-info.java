/**
 * Hosts the Raft logs (ADR 27). A log has one partition, or all that have the same replicas (ADR 67).
 * <ul>
 * <li>{@link io.kvcluster.node.consensus.RaftGroups} is the entry point, and {@link io.kvcluster.node.consensus.LoopRaftGroups}
 * holds the groups of one loop.
 * <li>{@link io.kvcluster.node.consensus.RaftReplica} is one replica of one group. It drives the state machine of module
 * {@code raft} and executes its effects on the disk and the peer connections.
 * <li>{@link io.kvcluster.node.consensus.LogShare} follows a log for the partitions of one loop, and stores their records.
 * <li>{@link io.kvcluster.node.consensus.LeaderExecutor} serves reads and writes on the leader.
 * <li>{@link io.kvcluster.node.consensus.KeyPromotion} moves a key from leaderless quorums to the group before its first
 * strong write.
 * <li>{@link io.kvcluster.node.consensus.TermLog} and {@link io.kvcluster.node.consensus.KeyGate} connect a leader to package
 * {@code transaction}.
 * </ul>
 *
 * <p>An entry contains a key's complete new record. An entry is <em>applied</em> when it is committed and visible to
 * reads, and <em>stored</em> when its record is also durable in the partition's replica. Until then, reads are served
 * from the entry.
 */
@NullMarked
package io.kvcluster.node.consensus;

import org.jspecify.annotations.NullMarked;
