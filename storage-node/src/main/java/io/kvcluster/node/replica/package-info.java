/**
 * One partition's data on this node. A replica merges each incoming record with its current one and appends the result
 * to the store. It exposes only durable data: a read that finds a version still being written waits for that write.
 *
 * <p>{@link PartitionReplica} serves coordinators, {@link RaftStateMachine} serves the Raft group, and {@link RepairableReplica}
 * serves anti-entropy repair. Every modification is a {@link Change}, executed by {@link KeyChanges}. {@link EpochGate}
 * checks the ring epoch, and package {@code version} has the merge rules.
 *
 * <p>A partition is confined to its core loop, so nothing here is synchronized.
 */
@NullMarked
package io.kvcluster.node.replica;

import org.jspecify.annotations.NullMarked;
