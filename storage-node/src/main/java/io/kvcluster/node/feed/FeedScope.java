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
 * @param selected the partitions to follow, in ascending order; empty for all that the range can include
 * @param keys further restricts the range; other keys are not read
 */
record FeedScope(FeedPolicy policy, KeyRange range, List<Integer> selected, Predicate<Key> keys) {
    private static final KeyRange ALL_KEYS = KeyRange.withPrefix(new byte[0]);

    static FeedScope ofWatch(KeyRange range) {
        return new FeedScope(FeedPolicy.WATCH, range, List.of(), _ -> true);
    }

    static FeedScope ofPartitions(FeedPolicy policy, List<Integer> partitions, Predicate<Key> keys) {
        return new FeedScope(policy, ALL_KEYS, partitions, keys);
    }

    IntStream partitions(Ring ring) {
        if (!selected.isEmpty()) {
            return selected.stream().mapToInt(Integer::intValue);
        }
        return range.isExact() ? IntStream.of(ring.partitionOf(range.prefix())) : IntStream.range(0, ring.partitions());
    }
}
