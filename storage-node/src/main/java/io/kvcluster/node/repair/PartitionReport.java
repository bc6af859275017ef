package io.kvcluster.node.repair;

import java.util.List;

/**
 * An immutable snapshot of the repair state of one local replica.
 *
 * @param keys number of keys, including tombstones
 * @param treeReady whether the Merkle tree is built; otherwise the root is meaningless
 * @param root Merkle root hash; replicas with equal roots have equal data
 * @param repairedUpToMillis the watermark as Unix time; initially 0
 * @param scrubbing whether a scrub is running or queued
 * @param damaged number of known corrupt records that have not been restored yet
 */
public record PartitionReport(
        int partition,
        long keys,
        long tombstones,
        boolean treeReady,
        long root,
        long repairedUpToMillis,
        boolean suspect,
        boolean scrubbing,
        int damaged,
        List<PairReport> pairs) {
    public PartitionReport {
        pairs = List.copyOf(pairs);
    }

    /**
     * The repair state with one other replica.
     *
     * @param dirty whether the replicas may differ, so that a session is due
     * @param running whether a locally initiated session is running
     * @param lastMillis Unix time at which the last session completed; 0 if none since startup
     */
    public record PairReport(String storeId, boolean dirty, boolean running, long lastMillis) {}
}
