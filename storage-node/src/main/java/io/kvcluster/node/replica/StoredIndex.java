package io.kvcluster.node.replica;

/**
 * How far a replica has stored the entries of a partition's Raft log.
 *
 * @param logEpoch tells the partition's logs apart; see {@link io.kvcluster.ring.LogName}
 * @param index the records of all entries up to here are durable; 0 while the replica is restoring
 * @param restoring the replica has skipped entries, and has not copied their records yet
 */
public record StoredIndex(long logEpoch, long index, boolean restoring) {
    public static final StoredIndex NONE = new StoredIndex(0, 0, false);
}
