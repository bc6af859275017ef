package io.kvcluster.node.feed;

import io.kvcluster.node.command.KeyRange;
import io.kvcluster.ring.Ring;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The keys that a feed follows.
 *
 * @param partition set for a {@link RecordFeed}, which follows one partition, ignores expiry and polls only for requested rounds
 */
record FeedScope(KeyRange range, OptionalInt partition) {
    static FeedScope ofWatch(KeyRange range) {
        return new FeedScope(range, OptionalInt.empty());
    }

    static FeedScope ofRecords(int partition) {
        return new FeedScope(KeyRange.withPrefix(new byte[0]), OptionalInt.of(partition));
    }

    boolean isRecordFeed() {
        return partition.isPresent();
    }

    IntStream partitions(Ring ring) {
        if (partition.isPresent()) {
            return partition.stream();
        }
        return range.isExact() ? IntStream.of(ring.partitionOf(range.prefix())) : IntStream.range(0, ring.partitions());
    }
}
