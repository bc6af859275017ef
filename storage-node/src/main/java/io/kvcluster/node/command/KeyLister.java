package io.kvcluster.node.command;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists the contents of this node's replica of a partition, one page at a time. Used by exports. */
@FunctionalInterface
public interface KeyLister {
    /** Calls {@code done} once, on any thread, possibly before it returns. */
    void list(Query query, Consumer<Result> done);

    /**
     * A request for one page.
     *
     * @param after the last key of the previous page; empty for the first page
     * @param limit 1..{@link Limits#KEYS_PER_PAGE}
     * @param storedRecords return records instead of keys, even if the replica has lost data or has no Raft leader
     */
    record Query(int partition, Optional<Key> after, int limit, boolean storedRecords) {
        public Query(int partition, Optional<Key> after, int limit) {
            this(partition, after, limit, false);
        }
    }

    /**
     * The replica that produced a page.
     *
     * @param changedEpoch of the partition in the replica's ring
     * @param leader it is the confirmed Raft leader, and the page includes every committed write
     * @param suspect it has lost data or is still copying the partition
     */
    record Source(String storeId, long changedEpoch, boolean leader, boolean suspect) {}

    /**
     * The state of one key on this replica.
     *
     * @param version the latest version, which may be a delete; 0 if the replica stores none
     * @param value the newest live value; null if the key is deleted, expired or unreadable
     * @param unappliedVersion a later version in the Raft log that is not known to be committed; 0 for none
     */
    record StoredRecord(
            Key key,
            long version,
            Outcome.@Nullable Version value,
            boolean hasSiblings,
            boolean unreadable,
            long unappliedVersion) {}

    /** A page or an error. */
    sealed interface Result {
        /**
         * @param keys in byte order, including deleted and expired keys; empty if records were requested
         * @param records in byte order of their keys; empty unless requested
         * @param last no key follows
         */
        record Page(List<Key> keys, List<StoredRecord> records, boolean last, long ringEpoch, Source source)
                implements Result {
            public Page {
                keys = List.copyOf(keys);
                records = List.copyOf(records);
            }
        }

        record Refused(Outcome.NotApplied error) implements Result {}
    }
}
