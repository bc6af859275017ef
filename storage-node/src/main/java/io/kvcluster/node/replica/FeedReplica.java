package io.kvcluster.node.replica;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A partition's replica as the change feed uses it. Confined to the partition's loop. */
public final class FeedReplica {
    /** Receives the replica's changes once they are durable or committed. */
    public interface Listener {
        /**
         * @param record null if the record was collected
         * @param at null unless the record is stored
         */
        void changed(Key key, @Nullable RecordMeta record, @Nullable Place at);
    }

    /** Where a record is in the store's log. */
    public record Place(int segment, int offset, int length) {}

    /**
     * One state of a key. A key may have several.
     *
     * @param inRaftLog the state is in a Raft entry, committed or not, and is not stored yet
     */
    public record Row(Key key, RecordMeta record, boolean inRaftLog) {}

    /**
     * @param rows in key order
     * @param upTo the last key that was examined; empty at the end of the range
     */
    public record Page(List<Row> rows, Optional<Key> upTo) {
        public Page {
            rows = List.copyOf(rows);
        }
    }

    private final ReplicaStorage storage;
    private final RaftStateMachine stateMachine;

    FeedReplica(ReplicaStorage storage, RaftStateMachine stateMachine) {
        this.storage = storage;
        this.stateMachine = stateMachine;
    }

    /** @param listener null to stop the notifications */
    public void attach(@Nullable Listener listener) {
        storage.notifier().attach(listener);
    }

    /** Replaces the listener of the applied Raft entries; null for none. Thread-safe. */
    public void follow(@Nullable AppliedEntries listener) {
        storage.loop().post(() -> stateMachine.follow(listener));
    }

    /** Reads a record that the key has had. The result is null if compaction has removed it, or if it cannot be read now. */
    public void readAt(Key key, Place at, Consumer<@Nullable KeyRecord> done) {
        storage.store()
                .read(
                        storage.partition(),
                        key,
                        new Location(at.segment(), at.offset(), at.length()),
                        result -> done.accept(
                                result instanceof RecordStore.ReadResult.Bytes(byte[] record)
                                        ? storage.records().record(key, record)
                                        : null));
    }

    /** Runs {@code then} once the node issues only higher timestamps, also after a restart. */
    public void whenClockIsPast(long hlc, Runnable then) {
        stateMachine.whenClockIsPast(hlc, then);
    }

    /** Reserves the timestamps of the next moments, so that {@link #whenClockIsPast} need not wait for the disk. */
    public void reserveTimestamps() {
        stateMachine.whenTimestampReserved(0, () -> {});
    }

    /** Returns null if this store holds the partition, and it has not changed since this ring epoch. */
    public @Nullable Refusal checkEpoch(long epoch) {
        return stateMachine.checkEpoch(epoch);
    }

    public boolean isSuspect() {
        return stateMachine.suspect();
    }

    /** The data generation, which changes after a restart and whenever records are lost or dropped. */
    public long generation() {
        return stateMachine.generation();
    }

    /** The durable watermark. Tombstones up to this timestamp may have been collected. */
    public long watermark() {
        return stateMachine.repairedUpTo();
    }

    /** False only if no stored record and no Raft entry has an expiry. */
    public boolean mayHaveExpiringKeys() {
        boolean[] found = {storage.tree().mayHaveExpiringKeys()};
        stateMachine
                .unstored()
                .forEach((key, record) -> found[0] |= !InternalKeys.includes(key) && record.firstExpiryFrom(1) != 0);
        return found[0];
    }

    /** Visits the Raft entries that are not known to be committed, or are committed but not applied yet. */
    public void forEachUnapplied(BiConsumer<Key, RecordMeta> entry) {
        stateMachine.unstored().forEachUnapplied((key, record) -> {
            if (!InternalKeys.includes(key)) {
                entry.accept(key, record);
            }
        });
    }

    /**
     * Lists the stored records of a range, including tombstones, and the Raft entries of the same keys that are not stored
     * yet. Returns null while the index is unavailable.
     *
     * @param after the end of the previous page; empty for the first page
     * @param limit the maximum number of stored records
     */
    public @Nullable Page scan(KeyRange range, Optional<Key> after, int limit) {
        if (!(storage.scanForClients(range, after, limit) instanceof RecordStore.Scan.Page stored)) {
            return null;
        }
        List<Row> rows = new ArrayList<>();
        for (IndexRow row : stored.rows()) {
            RecordMeta record = storage.records().meta(row.meta());
            if (record == null) {
                return null;
            }
            rows.add(new Row(row.key(), record, false));
        }
        Optional<Key> upTo =
                stored.last() ? Optional.empty() : Optional.of(rows.getLast().key());
        stateMachine.unstored().forEach((key, record) -> {
            if (range.contains(key)
                    && !InternalKeys.includes(key)
                    && (after.isEmpty() || key.compareTo(after.get()) > 0)
                    && (upTo.isEmpty() || key.compareTo(upTo.get()) <= 0)) {
                rows.add(new Row(key, record, true));
            }
        });
        rows.sort(Comparator.comparing(Row::key));
        return new Page(rows, upTo);
    }
}
