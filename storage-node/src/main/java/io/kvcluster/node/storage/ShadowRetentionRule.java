package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.SegmentSummary;
import java.util.List;

/**
 * Decides from the summaries of the other segments which unindexed records compaction must retain.
 *
 * <p><b>Must</b>: a record that shadows another stays in the log while any other segment holds the shadowed record. An
 * index rebuild would otherwise resurrect it.
 */
final class ShadowRetentionRule implements RetentionRule {
    private final List<SegmentSummary> others;

    /** @param others summaries of all segments except the one under compaction, including the active one */
    ShadowRetentionRule(List<SegmentSummary> others) {
        this.others = List.copyOf(others);
    }

    @Override
    public boolean mustRetain(Candidate record, long dropped) {
        int partition = record.partition();
        if (record.lsn() < dropped
                || others.stream()
                        .anyMatch(other -> record.lsn() < other.lastLsn(RecordType.PARTITION_DROPPED, partition))) {
            return false;
        }
        return others.stream()
                .anyMatch(other -> holdsOlderRecord(record.lsn(), partition, other) && other.mayContain(record.hash()));
    }

    private static boolean holdsOlderRecord(long lsn, int partition, SegmentSummary segment) {
        return segment.firstLsn(RecordType.RECORD, partition) < lsn;
    }

    @Override
    public boolean mustRetainDrop(int partition, long lsn) {
        return others.stream().anyMatch(other -> holdsOlderRecord(lsn, partition, other));
    }
}
