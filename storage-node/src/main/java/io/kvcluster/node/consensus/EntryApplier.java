package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.raft.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes one share's committed entries through two stages. <em>Applying</em> an entry completes its proposal and makes
 * it visible to reads. <em>Storing</em> it writes its record to the partition's replica, after which the entry can be
 * compacted. Confined to the share's loop.
 */
final class EntryApplier {
    /** Evicted entries are read back in batches of about this size. */
    private static final int LOAD_BYTES = 256 << 10;

    /** The share that owns the entries. */
    interface Host {
        /** See {@link TaskQueue#run}. */
        void run(Runnable task);

        PartitionLog partition(int partition);

        /** More entries may be ready for compaction. */
        void entryStored();

        /** Durably raises {@link PersistedGroup#released} for the share's partitions. */
        void writeReleased(long index, Runnable durable);

        /** As {@link EvictedEntries#read}. It has no result if the log is unreadable, which closes the share. */
        void readBack(long first, List<Entry> expected, Consumer<List<EntryPart>> done);
    }

    private final Host host;
    private final RaftEntryCache entries;
    private final Proposals proposals;
    private final PendingReads reads;
    private final RecordWriter writer;
    private final ReleaseMarker releases;

    /** Committed and durable on this replica. Ahead of {@link #applied} while evicted entries are read back. */
    private long committed;

    /** The last index that is visible to reads. Entries after {@link #stored} and up to here are never evicted. */
    private long applied;

    /** The last index whose records are durable in the replicas. */
    private long stored;

    private boolean loading;

    /** @param partitions the number of the log's partitions */
    EntryApplier(
            Host host,
            Loop loop,
            int partitions,
            long released,
            RaftEntryCache entries,
            Proposals proposals,
            PendingReads reads) {
        this.host = host;
        this.entries = entries;
        this.proposals = proposals;
        this.reads = reads;
        this.releases = new ReleaseMarker(entries, released, host::writeReleased, this::markStored);
        this.writer = new RecordWriter(
                loop,
                entries,
                partition -> host.partition(partition).stateMachine(),
                partitions,
                host::run,
                this::recordDurable);
        restart(entries.last());
    }

    long appliedIndex() {
        return applied;
    }

    long storedIndex() {
        return stored;
    }

    /** Starts writing the records of all applied entries without waiting for the next batch. */
    void flush() {
        writer.flush();
    }

    /** Continues after a state transfer up to this index. */
    void restart(long index) {
        committed = index;
        applied = index;
        stored = index;
        writer.restart(index);
    }

    void commit(long upTo) {
        committed = Math.max(committed, upTo);
        apply();
    }

    /** Applies committed entries up to the first one that must be read back from the log. */
    private void apply() {
        long before = applied;
        while (applied < committed && !needsLoading(entries.get(applied + 1))) {
            applied++;
        }
        for (long index = before + 1; index <= applied; index++) {
            EntryPart entry = entries.get(index);

            report(entry);
            proposals.decided(index, entry.entry.term());
        }
        if (applied < committed && !loading) {
            load(applied + 1);
        }
        writer.committed(applied);
        reads.applied(applied);
    }

    private void report(EntryPart entry) {
        for (LoggedRecord logged : entry.records) {
            if (logged.record != null) {
                host.partition(logged.partition).stateMachine().onApplied(logged.key, logged.record);
            }
        }
        if (entry.closed != 0) {
            host.partition(entry.closedPartition).onClosed(entry.closed);
        }
    }

    private static boolean needsLoading(EntryPart entry) {
        return entry.isEvicted() && !entry.isStored();
    }

    private void load(long first) {
        List<Entry> batch = new ArrayList<>();
        for (long bytes = 0;
                bytes < LOAD_BYTES && first + batch.size() <= committed;
                bytes += batch.getLast().bytes()) {
            batch.add(entries.get(first + batch.size()).entry);
        }
        loading = true;
        host.readBack(first, batch, loaded -> {
            loading = false;
            for (int i = 0; i < loaded.size(); i++) {
                entries.restore(first + i, loaded.get(i));
            }
            apply();
        });
    }

    /** A release counts as stored only after the release marker covers it. */
    private void recordDurable(EntryPart entry, @Nullable LoggedRecord record) {
        if (entry.isRelease()) {
            releases.stored(entry, applied);
        } else if (record == null) {
            markStored(entry);
        } else {
            entries.markStored(record);
            advanceStored();
        }
    }

    private void markStored(EntryPart entry) {
        entries.markStored(entry);
        advanceStored();
    }

    private void advanceStored() {
        while (stored < applied && entries.get(stored + 1).isStored()) {
            stored++;
        }
        host.entryStored();
        releases.advance(applied);
    }
}
