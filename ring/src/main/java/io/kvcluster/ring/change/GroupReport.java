package io.kvcluster.ring.change;

/**
 * A store's report on the Raft group of a moving partition.
 *
 * @param changedEpoch the partition's changed epoch in the ring that the store used for this report
 * @param awaitsCommit the store has Raft entries, and none is known to have been committed by the members of that ring
 */
public record GroupReport(int partition, long changedEpoch, boolean awaitsCommit) {}
