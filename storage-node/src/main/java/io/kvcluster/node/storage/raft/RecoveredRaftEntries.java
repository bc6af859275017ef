package io.kvcluster.node.storage.raft;

import io.kvcluster.node.storage.log.EntryVisitor;
import io.kvcluster.node.storage.log.IndexedEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects the Raft entries and states found at startup. They may arrive in any order, because compaction relocates
 * them. Obsolete entries are pruned during the scan, so that a long log needs little memory.
 */
final class RecoveredRaftEntries implements EntryVisitor {
    private static final int PRUNE_AT = 1_024;

    private static final class PartitionEntries {
        private final List<IndexedEntry> found = new ArrayList<>();
        private long newestLsn;
        private long newestCompactedIndex;
        private int pruneAt = PRUNE_AT;
    }

    private final Map<Integer, PartitionEntries> partitions = new TreeMap<>();

    @Override
    public void visit(IndexedEntry entry) {
        if (!(entry.type() instanceof RaftEntryType)) {
            return;
        }
        PartitionEntries partition = partitions.computeIfAbsent(entry.partition(), absent -> new PartitionEntries());
        partition.found.add(entry);
        if (entry.lsn() > partition.newestLsn) {
            partition.newestLsn = entry.lsn();
            partition.newestCompactedIndex = compactedIndex(entry);
        }
        if (partition.found.size() >= partition.pruneAt) {
            partition.found.removeIf(older -> isObsolete(older, partition));
            partition.pruneAt = Math.max(PRUNE_AT, 2 * partition.found.size());
        }
    }

    private static boolean isObsolete(IndexedEntry entry, PartitionEntries partition) {
        return entry.type() == RaftEntryType.ENTRY
                && entry.lsn() < partition.newestLsn
                && firstNumber(entry) <= partition.newestCompactedIndex;
    }

    /** Returns the partitions that have Raft data. */
    Set<Integer> partitions() {
        return partitions.keySet();
    }

    /** Replays the partition's writes into its index, in their original order. */
    void replayInto(int partition, RaftLogIndex logIndex) {
        PartitionEntries recovered = partitions.get(partition);
        if (recovered == null) {
            return;
        }
        recovered.found.sort(Comparator.comparingLong(IndexedEntry::lsn));
        for (IndexedEntry entry : recovered.found) {
            RaftLogIndex.StoredAt kept = new RaftLogIndex.StoredAt(entry.lsn(), entry.at());
            if (entry.type() == RaftEntryType.ENTRY) {
                logIndex.recordEntry(kept, firstNumber(entry), secondNumber(entry));
            } else {
                logIndex.recordState(kept, firstNumber(entry), secondNumber(entry));
            }
        }
    }

    private static long compactedIndex(IndexedEntry entry) {
        return entry.type() == RaftEntryType.ENTRY ? secondNumber(entry) : firstNumber(entry);
    }

    static long firstNumber(IndexedEntry entry) {
        return ByteBuffer.wrap(entry.meta()).getLong(0);
    }

    private static long secondNumber(IndexedEntry entry) {
        return ByteBuffer.wrap(entry.meta()).getLong(Long.BYTES);
    }
}
