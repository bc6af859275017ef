package io.kvcluster.node.consensus;

import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes one replica's committed entries through two stages. <em>Applying</em> an entry completes its proposal and makes
 * it visible to reads. <em>Storing</em> it writes its record to the partition's replica, after which the entry can be
 * compacted. Confined to the partition's loop.
 */
final class EntryApplier {
    /** Evicted entries are read back in batches of about this size. */
    private static final int LOAD_BYTES = 256 << 10;

    /** The Raft replica that owns the entries. */
    interface Host {
        /** See {@link RaftReplica#run}. */
        void run(Runnable task);

        /** More entries may be ready for compaction. */
        void entryStored();

        /** Durably raises {@link PersistedGroup#released()}. */
        void writeReleased(long index, Runnable durable);
    }

    private final Host host;
    private final RaftStateMachine stateMachine;
    private final RaftEntryCache entries;
    private final EvictedEntries evicted;
    private final Proposals proposals;
    private final PendingReads reads;
    private final RecordWriter writer;
    private final ReleaseMarker releases;
    private final CommittedEpoch latestRing;

    /** Committed and durable on this replica. Ahead of {@link #applied} while evicted entries are read back. */
    private long committed;

    /** The last index that is visible to reads. Entries after {@link #stored} and up to here are never evicted. */
    private long applied;

    /** The last index whose record is durable in the replica. */
    private long stored;

    private boolean loading;

    EntryApplier(
            Host host,
            Loop loop,
            RaftStateMachine stateMachine,
            PersistedGroup persisted,
            RaftEntryCache entries,
            EvictedEntries evicted,
            Proposals proposals,
            PendingReads reads) {
        this.host = host;
        this.stateMachine = stateMachine;
        this.entries = entries;
        this.evicted = evicted;
        this.proposals = proposals;
        this.reads = reads;
        this.releases = new ReleaseMarker(entries, persisted.released(), host::writeReleased, this::markStored);
        this.writer = new RecordWriter(loop, entries, stateMachine, host::run, this::recordDurable);
        this.latestRing = new CommittedEpoch(persisted.stored().start().term().epoch());
        resetTo(persisted.stored().start().index());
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

    /** Whether an entry that was committed under this ring epoch or a later one is stored. */
    boolean hasStoredEntryOf(long epoch) {
        return latestRing.isStoredUnder(epoch, stored);
    }

    /** Continues after a state transfer up to this position. */
    void restart(LogPosition start) {
        resetTo(start.index());
        stateMachine.onEntriesSkipped();
        latestRing.committed(start.index(), start.term().epoch());
    }

    private void resetTo(long index) {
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
            RaftEntry entry = entries.get(index);
            latestRing.committed(index, entry.entry.term().epoch());
            report(entry);
            proposals.decided(index, entry);
        }
        if (applied < committed && !loading) {
            load(applied + 1);
        }
        writer.committed(applied);
        reads.applied(applied);
    }

    private void report(RaftEntry entry) {
        for (LoggedRecord logged : entry.records) {
            if (logged.record != null) {
                stateMachine.onApplied(logged.key, logged.record);
            }
        }
        if (entry.records.isEmpty() && entry.clock != 0) {
            stateMachine.onClosed(entry.clock);
        }
    }

    private static boolean needsLoading(RaftEntry entry) {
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
        evicted.read(first, batch, loaded -> {
            loading = evicted.isUnreadable();
            for (int i = 0; i < loaded.size(); i++) {
                entries.restore(first + i, loaded.get(i));
            }
            apply();
        });
    }

    /** A release counts as stored only after the release marker covers it. */
    private void recordDurable(RaftEntry entry, @Nullable LoggedRecord record) {
        if (entry.isRelease()) {
            releases.stored(entry, applied);
        } else if (record == null) {
            markStored(entry);
        } else {
            entries.markStored(record);
            advanceStored();
        }
    }

    private void markStored(RaftEntry entry) {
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
