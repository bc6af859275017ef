package io.kvcluster.node.consensus;

/**
 * The state of a partition's Raft group during a move.
 *
 * @param changedEpoch the epoch of the partition's last change in this node's ring
 * @param waits this store has Raft entries, but has not stored one that was committed under that epoch
 */
public record MovingGroup(int partition, long changedEpoch, boolean waits) {}
