package io.kvcluster.node.feed;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The keys that a feed follows.
 *
 * @param selected the partitions of a record feed, in ascending order
 * @param keys further restricts the range; other keys are not read
 */
record FeedScope(Kind kind, KeyRange range, List<Integer> selected, Predicate<Key> keys) {
    private static final KeyRange ALL_KEYS = KeyRange.withPrefix(new byte[0]);

    enum Kind {
        WATCH,
        /** A {@link RecordFeed}. */
        ARCHIVE,
        /** A {@link LinkFeed}. */
        LINK
    }

    static FeedScope ofWatch(KeyRange range) {
        return new FeedScope(Kind.WATCH, range, List.of(), _ -> true);
    }

    static FeedScope ofRecords(int partition) {
        return new FeedScope(Kind.ARCHIVE, ALL_KEYS, List.of(partition), _ -> true);
    }

    static FeedScope ofLink(List<Integer> partitions, Predicate<Key> keys) {
        return new FeedScope(Kind.LINK, ALL_KEYS, List.copyOf(partitions), keys);
    }

    /** Whether the feed delivers whole records, ignores expiry and polls only for requested rounds. */
    boolean isRecordFeed() {
        return kind != Kind.WATCH;
    }

    IntStream partitions(Ring ring) {
        if (isRecordFeed()) {
            return selected.stream().mapToInt(Integer::intValue);
        }
        return range.isExact() ? IntStream.of(ring.partitionOf(range.prefix())) : IntStream.range(0, ring.partitions());
    }
}
