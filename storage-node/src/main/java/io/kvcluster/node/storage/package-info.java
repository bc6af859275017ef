/**
 * The node's durable storage. The log ({@code storage.log}) is the source of truth for records, hints and Raft entries.
 * Each core loop has an index ({@code storage.index}) that can be discarded and rebuilt from the log.
 *
 * <p>{@link io.kvcluster.node.storage.Store} represents an open data directory, and other packages use it through
 * {@link io.kvcluster.node.storage.RecordStore}. A {@link io.kvcluster.node.storage.Shard} holds the partitions of one
 * core loop and is confined to that loop. Package {@code version} defines the encoding of records and their metadata.
 *
 * <p>A record write takes this path:
 * <ol>
 * <li>{@link io.kvcluster.node.storage.Store#append} selects the partition's shard.
 * <li>{@link io.kvcluster.node.storage.Shard#append} queues a log entry and wakes the log loop once per event-loop
 * iteration.
 * <li>The log loop writes all queued entries as one commit batch and syncs it.
 * <li>Back on the core loop, the shard updates its index and cache, then runs the caller's callback.
 * </ol>
 *
 * <p>Raft entries use the same log through {@link io.kvcluster.node.storage.raft.RaftLog}.
 */
@NullMarked
package io.kvcluster.node.storage;

import org.jspecify.annotations.NullMarked;
