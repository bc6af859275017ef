package io.kvcluster.node.backup;

/**
 * A range of an object's body that holds deflated records.
 *
 * @param sha256 of the deflated bytes, in hex
 */
record Section(long offset, int length, String sha256) {}
