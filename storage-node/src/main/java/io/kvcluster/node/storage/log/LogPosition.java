package io.kvcluster.node.storage.log;

/**
 * A point between two commit batches.
 *
 * @param offset the number of bytes of the segment that precede it
 * @param lsn the last LSN before it
 */
public record LogPosition(int segment, int offset, long lsn) {}
