package io.kvcluster.node.command;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists the cluster's keys by prefix across all partitions, one page at a time. */
@FunctionalInterface
public interface KeyFinder {
    /** Calls {@code done} once, on any thread, possibly before it returns. */
    void find(Query query, Consumer<Result> done);

    /**
     * A request for one page.
     *
     * @param prefix 0..{@link Limits#KEY_BYTES} bytes; must not be modified
     * @param after exclusive start key; empty for the first page
     * @param limit 1..{@link Limits#KEYS_PER_PAGE}
     * @param deadlineNanos deadline on the monotonic clock
     * @param type omits keys of other types; null for all
     */
    record Query(
            byte[] prefix,
            Optional<Key> after,
            int limit,
            long deadlineNanos,
            @Nullable ValueType type) {
        public Query(byte[] prefix, Optional<Key> after, int limit, long deadlineNanos) {
            this(prefix, after, limit, deadlineNanos, null);
        }
    }

    /** A page or an error. */
    sealed interface Result {
        /**
         * @param keys live keys in byte order; may be short or empty even if more pages follow
         * @param next exclusive start key of the next page; empty on the last page
         * @param expiries of the keys that have one; incomplete while a member has a peer protocol before 17
         */
        record Page(List<Key> keys, Optional<Key> next, long ringEpoch, Map<Key, Long> expiries) implements Result {
            public Page {
                keys = List.copyOf(keys);
            }

            public Page(List<Key> keys, Optional<Key> next, long ringEpoch) {
                this(keys, next, ringEpoch, Map.of());
            }
        }

        record Refused(Outcome.NotApplied error) implements Result {}
    }
}
