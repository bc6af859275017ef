package io.kvcluster.node.consensus;

import io.kvcluster.raft.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of one {@link RaftEntry} that belong to one {@link LogShare}. Confined to that share's loop once it has been passed there. */
final class EntryPart {
    /** The index of a proposal that the log has not appended yet. */
    static final long PENDING = Long.MAX_VALUE;

    /** Heap that a part takes besides its records. */
    private static final int OVERHEAD_BYTES = 96;

    private static final int RECORD_OVERHEAD_BYTES = 64;

    /** Describes the whole entry. */
    final Entry entry;

    final List<LoggedRecord> records = new ArrayList<>(1);

    long index = PENDING;

    /** For a marker of one of the share's partitions: the closed time. Otherwise 0. */
    long closed;

    int closedPartition;

    /** These run as soon as the share's operations see the records. */
    final List<Runnable> whenKnown = new ArrayList<>();

    private long bytes;
    private boolean hasValue;
    private boolean evicted;

    /** The records that are not stored yet. A part without records counts as one until the writer has passed it. */
    private int unstored = 1;

    EntryPart(Entry entry) {
        this.entry = entry;
    }

    void add(int partition, RaftEntry.Content content) {
        records.add(new LoggedRecord(this, partition, content));
        unstored = records.size();
        bytes += content.bytes();
        hasValue |= content.hasValue();
        evicted = content.record() == null;
    }

    boolean isRelease() {
        return !records.isEmpty() && records.getFirst().isRelease;
    }

    /** <b>Must</b>: only when all its records are. Otherwise compaction could drop a part of a transaction. */
    boolean isStored() {
        return unstored == 0;
    }

    boolean isEvicted() {
        return evicted;
    }

    void evict() {
        records.forEach(LoggedRecord::evict);
        evicted = !records.isEmpty();
    }

    /** @param loaded the same part, read back from the log */
    void restore(EntryPart loaded) {
        evicted = false;
        for (int i = 0; i < records.size(); i++) {
            records.get(i).restore(loaded.records.get(i));
        }
    }

    /** @param record null if the part has none */
    void markStored(@Nullable LoggedRecord record) {
        if (record == null) {
            unstored = 0;
        } else if (!record.isStored()) {
            record.markStored();
            unstored--;
        }
    }

    /** Heap that the decoded records take, as long as they are needed. */
    long payloadBytes() {
        return evicted || isStored() ? 0 : bytes;
    }

    /** Disk space that its records still need. */
    long unstoredBytes() {
        return hasValue && !isStored() ? bytes : 0;
    }

    long metadataBytes() {
        long sum = OVERHEAD_BYTES;
        for (int i = 0; i < records.size(); i++) {
            sum += RECORD_OVERHEAD_BYTES + records.get(i).key.bytes().length;
        }
        return sum;
    }
}
