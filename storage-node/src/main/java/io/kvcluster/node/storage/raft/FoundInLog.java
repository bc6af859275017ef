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
final class FoundInLog implements EntryVisitor {
    private static final int PRUNE_AT = 1_024;

    private static final class OfPartition {
        private final List<IndexedEntry> found = new ArrayList<>();
        private long newestLsn;
        private long newestStart;
        private int pruneAt = PRUNE_AT;
    }

    private final Map<Integer, OfPartition> partitions = new TreeMap<>();

    @Override
    public void visit(IndexedEntry entry) {
        if (!(entry.type() instanceof RaftEntryType)) {
            return;
        }
        OfPartition partition = partitions.computeIfAbsent(entry.partition(), absent -> new OfPartition());
        partition.found.add(entry);
        if (entry.lsn() > partition.newestLsn) {
            partition.newestLsn = entry.lsn();
            partition.newestStart = start(entry);
        }
        if (partition.found.size() >= partition.pruneAt) {
            partition.found.removeIf(older -> isVoid(older, partition));
            partition.pruneAt = Math.max(PRUNE_AT, 2 * partition.found.size());
        }
    }

    private static boolean isVoid(IndexedEntry entry, OfPartition partition) {
        return entry.type() == RaftEntryType.ENTRY
                && entry.lsn() < partition.newestLsn
                && first(entry) <= partition.newestStart;
    }

    /** Returns the partitions that have Raft data. */
    Set<Integer> partitions() {
        return partitions.keySet();
    }

    /** Replays the partition's writes into its index, in their original order. */
    void enter(int partition, PartitionBook book) {
        OfPartition of = partitions.get(partition);
        if (of == null) {
            return;
        }
        of.found.sort(Comparator.comparingLong(IndexedEntry::lsn));
        for (IndexedEntry entry : of.found) {
            PartitionBook.Kept kept = new PartitionBook.Kept(entry.lsn(), entry.at());
            if (entry.type() == RaftEntryType.ENTRY) {
                book.entry(kept, first(entry), second(entry));
            } else {
                book.state(kept, first(entry), second(entry));
            }
        }
    }

    private static long start(IndexedEntry entry) {
        return entry.type() == RaftEntryType.ENTRY ? second(entry) : first(entry);
    }

    static long first(IndexedEntry entry) {
        return ByteBuffer.wrap(entry.meta()).getLong(0);
    }

    private static long second(IndexedEntry entry) {
        return ByteBuffer.wrap(entry.meta()).getLong(Long.BYTES);
    }
}
