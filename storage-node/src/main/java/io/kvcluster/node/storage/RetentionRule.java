package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.SegmentSummary;
import java.util.List;

/**
 * Decides which unindexed records and partition drops compaction must retain. {@link ShadowRetentionRule} is the production
 * rule; tests substitute faulty rules to check that they are detected.
 */
interface RetentionRule {
    /**
     * A record whose key is in no index.
     *
     * @param hash the result of {@link SegmentSummary#hash}
     * @param lsn the LSN under which the record was first written
     */
    record Candidate(long hash, int partition, long lsn) {}

    /**
     * Returns true if the record must be retained. An unindexed record is a collected tombstone, or is shadowed by one
     * or by a partition drop. It is retained while another segment may hold an older value of its key, unless a drop
     * shadows them all.
     *
     * @param lastDropLsn LSN of the partition's last drop in the segment under compaction, or 0
     */
    boolean mustRetain(Candidate record, long lastDropLsn);

    /**
     * Returns true if the drop must be retained, because another segment holds a record of the partition with a lower
     * LSN.
     */
    boolean mustRetainDrop(int partition, long lsn);

    /** Creates the rule for one compaction round. */
    interface Factory {
        /** @param others summaries of all segments except the one under compaction, including the active one */
        RetentionRule of(List<SegmentSummary> others);
    }
}
