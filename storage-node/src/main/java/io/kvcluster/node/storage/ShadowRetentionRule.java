package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.SegmentSummary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides from the summaries of the other segments which unindexed records compaction must retain.
 *
 * <p><b>Must</b>: a record that shadows another stays in the log while any other segment holds the shadowed record. An
 * index rebuild would otherwise resurrect it.
 */
final class ShadowRetentionRule implements RetentionRule {
    private final List<SegmentSummary> others;
    private final Map<Integer, Partition> partitions = new HashMap<>();

    /** The LSNs of a partition's last drop and oldest record in the other segments. */
    private record Partition(long lastDrop, long firstRecord) {}

    /** @param others summaries of all segments except the one under compaction, including the active one */
    ShadowRetentionRule(List<SegmentSummary> others) {
        this.others = List.copyOf(others);
    }

    @Override
    public boolean mustRetain(Candidate record, long dropped) {
        Partition partition = partitions.computeIfAbsent(record.partition(), this::summarize);
        if (record.lsn() < Math.max(dropped, partition.lastDrop) || record.lsn() <= partition.firstRecord) {
            return false;
        }
        for (SegmentSummary other : others) {
            if (other.mayContain(record.hash())
                    && other.firstLsn(RecordType.RECORD, record.partition()) < record.lsn()) {
                return true;
            }
        }
        return false;
    }

    private Partition summarize(int partition) {
        return new Partition(
                others.stream()
                        .mapToLong(other -> other.lastLsn(RecordType.PARTITION_DROPPED, partition))
                        .max()
                        .orElse(0),
                others.stream()
                        .mapToLong(other -> other.firstLsn(RecordType.RECORD, partition))
                        .min()
                        .orElse(Long.MAX_VALUE));
    }

    @Override
    public boolean mustRetainDrop(int partition, long lsn) {
        return partitions.computeIfAbsent(partition, this::summarize).firstRecord < lsn;
    }
}
