package io.kvcluster.node.storage.log;

import org.jspecify.annotations.Nullable;

/**
 * The type of a log entry. Each log user defines its own enum; {@link LogFormats} registers all of them.
 *
 * <p><b>Must</b>: codes are stored on disk and are never reused for another type. 1, 6, 7 and 10 are control entries
 * ({@link ControlEntryType}), 2 and 5 belong to records, 3 and 4 to hints, and 8 and 9 to Raft groups. 11 was never written.
 */
public interface EntryType {
    byte code();

    /**
     * Returns the segment format version that introduced this type. A new type raises {@link SegmentHeader#FORMAT}. A
     * segment that holds the entry has at least this version, so older software rejects the segment instead of treating
     * the entry as corruption.
     */
    default int minFormatVersion() {
        return 1;
    }

    /**
     * Returns true if the entry is rejected when the queue or the disk is full, so that the client can retry. Other
     * entries wait for space.
     */
    default boolean isRejectable() {
        return false;
    }

    /** Returns true if the entry is synced before its callback runs, even with Periodic durability. */
    default boolean requiresFsync() {
        return false;
    }

    /**
     * Returns true if each entry depends on the earlier ones. Pages of an unsynced tail reach the disk in any order.
     * Such an entry after a hole in the tail was never acknowledged, and recovery discards it.
     */
    default boolean dependsOnEarlierEntries() {
        return false;
    }

    /**
     * Returns true if segment index files count entries of this type. This lets a user that scans for its entries at
     * startup skip the many segments that have none.
     */
    default boolean isCountedInIndex() {
        return false;
    }

    /** Returns the entry's item for the segment index file, or null if it is not indexed. */
    default @Nullable IndexedEntry index(StoredEntry entry) {
        return null;
    }

    /** Returns the key under which a {@link SegmentSummary} tracks the first and last LSN of entries of this type. */
    default long summaryKey(IndexedEntry entry) {
        return entry.partition();
    }

    /** Returns true if later entries of the key must outlast this one. A {@link SegmentSummary} has only the keys of such entries. */
    default boolean needsShadow(IndexedEntry entry) {
        return entry.key().length > 0;
    }

    /** Returns the form in which compaction retains a dead entry that shadows others. */
    default StoredEntry asRetained(StoredEntry entry) {
        return entry;
    }
}
