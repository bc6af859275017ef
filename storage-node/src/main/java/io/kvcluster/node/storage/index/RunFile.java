package io.kvcluster.node.storage.index;

/**
 * Identifies the content of a run's file.
 *
 * @param name relative to the data directory
 * @param checksum combines the checksums of the blocks, in order
 */
public record RunFile(String name, long length, long checksum) {}
