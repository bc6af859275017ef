package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.SpacePriority;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records of one node.
 *
 * <p>Unless stated otherwise, call each method on the loop that owns the partition (partition mod number of loops).
 * Callbacks run once on that loop, possibly before the method returns. Byte arrays are not copied and must not be
 * modified afterwards.
 *
 * <p>{@link #lookup} and {@link #scan} return only durable data (with Periodic durability: written data). A caller that
 * must see pending appends has to track them until their callbacks run.
 */
public interface RecordStore {
    /** Returns the durable state of the key, using only the index. */
    Lookup lookup(int partition, Key key);

    /**
     * Reports that {@link #lookup} or {@link #scan} returned impossible data. The index is discarded and rebuilt from
     * the log, and the partition is unavailable until then.
     */
    void reportIndexDamage(int partition, RuntimeException cause);

    /** Reads a record from the cache, completing immediately, or from the log, verifying its checksum. */
    void read(int partition, Key key, Location at, Consumer<ReadResult> done);

    /**
     * Replaces the key's record. Appends to one partition complete in submission order.
     *
     * @param meta the metadata that {@link #lookup} will return, at most {@link StoreConfig#MAX_META_BYTES}
     * @param hlc the highest HLC timestamp in the record
     * @param priority whether a full disk still accepts the record
     * @param done receives {@link AppendResult.Durable} after the fsync and the index update, or {@link
     *     AppendResult.Refused} if nothing was written
     */
    void append(
            int partition,
            Key key,
            byte[] meta,
            byte[] record,
            long hlc,
            SpacePriority priority,
            Consumer<AppendResult> done);

    /** Appends with {@link SpacePriority#NORMAL}. */
    default void append(int partition, Key key, byte[] meta, byte[] record, long hlc, Consumer<AppendResult> done) {
        append(partition, key, meta, record, hlc, SpacePriority.NORMAL, done);
    }

    /**
     * Records that this store has discarded a version that its actor timestamped and other stores may hold. The next
     * start uses a new incarnation, even after a graceful shutdown (ADR 18). Callable on any loop.
     */
    void markWritesDiscarded();

    /** Durably removes all records that were appended to the partition before this call. */
    void dropPartition(int partition, Consumer<AppendResult> done);

    /**
     * Removes a collected tombstone or expired version from the index, if the key's record is still at {@code at}.
     *
     * <p>The removal is not durable: an index rebuild may restore the record. It may also restore an older tombstone of the
     * key, but never an older value, because a tombstone stays in the log while any segment holds one.
     *
     * @return false, without effect, if the record was replaced or relocated, or the partition is unavailable
     */
    boolean removeFromIndex(int partition, Key key, Location at);

    /**
     * Returns the durable watermark: the HLC timestamp up to which all replicas of the partition have been repaired
     * with each other. Initially 0. Thread-safe.
     */
    long repairedUpTo(int partition);

    /**
     * Durably raises {@link #repairedUpTo}, then runs {@code durable} on {@code caller}. A lower timestamp succeeds
     * without effect: the watermark never decreases, even if the partition is dropped. Waits while the disk is not
     * writable. Callable on any loop.
     */
    void raiseRepairedUpTo(int partition, long hlc, Loop caller, Runnable durable);

    /**
     * Returns the {@code copyEpoch} of the last move for which this store started to copy the partition, or 0.
     * Thread-safe.
     */
    long lastCopyEpoch(int partition);

    /**
     * Durably records that the partition was emptied and is being copied for the move, then runs {@code durable} on
     * {@code caller}.
     */
    void beginCopy(int partition, long move, Loop caller, Runnable durable);

    /**
     * Returns a page of the range's index rows in key order.
     *
     * @param after the last key of the previous page, or empty for the first page
     * @param limit maximum number of rows, 1..10,000
     */
    Scan scan(int partition, KeyRange range, Optional<Key> after, int limit);

    default Scan scan(int partition, Optional<Key> after, int limit) {
        return scan(partition, KeyRange.ALL, after, limit);
    }

    /** Returns the number of indexed keys, including tombstones, or 0 while the partition is unavailable. */
    long keyCount(int partition);

    /**
     * Returns true if the partition may have lost records whose keys are unknown.
     *
     * <p><b>Must</b>: a suspect partition still accepts, merges and acknowledges writes. It responds to reads, digests,
     * version queries and copy requests with CANNOT_SAY, even if {@link #lookup} finds a record.
     */
    boolean isSuspect(int partition);

    /**
     * The partition is suspect, and data that was synced to disk may be missing too. False if the only cause is a power loss under Periodic
     * durability: Raft entries and the records of keys that a Raft group owns are always synced.
     */
    default boolean isDamaged(int partition) {
        return isSuspect(partition);
    }

    /** Marks the partition as suspect, then runs {@code durable} on {@code caller}. */
    void markSuspect(int partition, Loop caller, Runnable durable);

    /** Clears the suspect state after repair with enough replicas, then runs {@code durable} on {@code caller}. */
    void clearSuspect(int partition, Loop caller, Runnable durable);

    /**
     * Durably ensures that {@link #hlcFloor} is at least {@code upTo} after any restart, then runs {@code durable} on
     * {@code caller}. Until then, no timestamp above the previous reservation may be issued. Waits while the disk is
     * full. Callable on any loop.
     */
    void reserveHlc(long upTo, Loop caller, Runnable durable);

    /**
     * Returns the highest reservation or HLC timestamp found at startup. This incarnation may issue only higher
     * timestamps. Thread-safe.
     */
    long hlcFloor();

    /** The result of an index lookup. */
    sealed interface Lookup {
        record Found(byte[] meta, Location at, long lsn) implements Lookup {}

        record Absent() implements Lookup {}

        /** The partition's index is being rebuilt. */
        record Unavailable(String why) implements Lookup {}
    }

    /** The result of a read. */
    sealed interface ReadResult {
        record Bytes(byte[] record) implements ReadResult {}

        /** The record on disk is corrupt. Must not be treated as "not found", because other replicas have the value. */
        record Corrupt(String why) implements ReadResult {}

        /** Compaction removed the record's segment after the lookup. Repeat the lookup. */
        record Gone() implements ReadResult {}

        /** The disk read queue is full. */
        record Overloaded() implements ReadResult {}
    }

    /** The result of an append. */
    sealed interface AppendResult {
        /** @param at null unless a record was appended to a log */
        record Durable(long lsn, @Nullable Location at) implements AppendResult {
            public Durable(long lsn) {
                this(lsn, null);
            }
        }

        record Refused(Refusal why) implements AppendResult {}
    }

    /** The result of a scan. */
    sealed interface Scan {
        /** A page of rows. {@code last} is true if no key follows. */
        record Page(List<IndexRow> rows, boolean last) implements Scan {
            public Page {
                rows = List.copyOf(rows);
            }
        }

        record Unavailable(String why) implements Scan {}
    }
}
