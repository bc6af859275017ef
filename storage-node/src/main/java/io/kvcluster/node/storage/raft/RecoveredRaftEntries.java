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

    private static final class GroupEntries {
        private final List<IndexedEntry> found = new ArrayList<>();
        private long newestLsn;
        private long newestCompactedIndex;
        private int pruneAt = PRUNE_AT;
    }

    private final Map<Integer, GroupEntries> logs = new TreeMap<>();

    @Override
    public void visit(IndexedEntry entry) {
        if (!(entry.type() instanceof RaftEntryType)) {
            return;
        }
        GroupEntries log = logs.computeIfAbsent(
                RaftEntryType.logOf(entry.type(), entry.partition()), absent -> new GroupEntries());
        log.found.add(entry);
        if (entry.lsn() > log.newestLsn) {
            log.newestLsn = entry.lsn();
            log.newestCompactedIndex = compactedIndex(entry);
        }
        if (log.found.size() >= log.pruneAt) {
            log.found.removeIf(older -> isObsolete(older, log));
            log.pruneAt = Math.max(PRUNE_AT, 2 * log.found.size());
        }
    }

    private static boolean isObsolete(IndexedEntry entry, GroupEntries log) {
        return RaftEntryType.isEntry(entry.type())
                && entry.lsn() < log.newestLsn
                && firstNumber(entry) <= log.newestCompactedIndex;
    }

    /** Returns the numbers of the logs that have data. */
    Set<Integer> logs() {
        return logs.keySet();
    }

    /** Replays the log's writes into its index, in their original order. */
    void replayInto(int log, RaftLogIndex logIndex) {
        GroupEntries recovered = logs.get(log);
        if (recovered == null) {
            return;
        }
        recovered.found.sort(Comparator.comparingLong(IndexedEntry::lsn));
        for (IndexedEntry entry : recovered.found) {
            RaftLogIndex.StoredAt kept = new RaftLogIndex.StoredAt(entry.lsn(), entry.at());
            if (RaftEntryType.isEntry(entry.type())) {
                logIndex.recordEntry(kept, firstNumber(entry), secondNumber(entry));
            } else {
                logIndex.recordState(kept, firstNumber(entry), secondNumber(entry));
            }
        }
    }

    private static long compactedIndex(IndexedEntry entry) {
        return RaftEntryType.isEntry(entry.type()) ? secondNumber(entry) : firstNumber(entry);
    }

    static long firstNumber(IndexedEntry entry) {
        return ByteBuffer.wrap(entry.meta()).getLong(0);
    }

    private static long secondNumber(IndexedEntry entry) {
        return ByteBuffer.wrap(entry.meta()).getLong(Long.BYTES);
    }
}
