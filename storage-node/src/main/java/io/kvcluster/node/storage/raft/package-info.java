/**
 * Stores the persistent state and the entries of all Raft groups in the store's log, where they share commit batches
 * with record writes.
 *
 * <p>{@link io.kvcluster.node.storage.raft.RaftLog} is the interface. Each core loop owns the in-memory index of its
 * partitions' Raft logs. This package identifies a Raft entry only by its index; package {@code consensus} defines its
 * contents.
 */
@NullMarked
package io.kvcluster.node.storage.raft;

import org.jspecify.annotations.NullMarked;
