package io.kvcluster.node.storage.log;

/**
 * The end position of a log after a graceful shutdown.
 *
 * @param lastLsn the last LSN; it and all earlier ones are durable
 * @param segment number of the active segment
 * @param end valid bytes in the active segment
 * @param discardedWrites whether the store discarded a write that other stores may hold; see {@link Log#markWritesDiscarded}
 */
public record LogEnd(long lastLsn, int segment, int end, boolean discardedWrites) {}
