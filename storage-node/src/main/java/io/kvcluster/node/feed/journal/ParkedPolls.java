package io.kvcluster.node.feed.journal;

import io.kvcluster.node.command.Key;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The long polls that wait for a change on one loop. Confined to that loop. */
final class ParkedPolls {
    /** Identifies a feed in the cluster. A feed has at most one parked poll per loop. */
    record FeedId(String storeId, long number) {}

    private final Map<FeedId, LoopPoll> byFeed = new LinkedHashMap<>();
    private final PrefixIndex<LoopPoll> byPrefix = new PrefixIndex<>();

    boolean isEmpty() {
        return byFeed.isEmpty();
    }

    void add(LoopPoll poll) {
        byFeed.put(poll.feedId(), poll);
        byPrefix.add(poll.range().prefix(), poll);
    }

    void remove(LoopPoll poll) {
        byFeed.remove(poll.feedId(), poll);
        byPrefix.remove(poll.range().prefix(), poll);
    }

    /** Ends the feed's poll, if it has one. */
    void wake(FeedId feed) {
        LoopPoll poll = byFeed.get(feed);
        if (poll != null) {
            poll.wake();
        }
    }

    /** Ends the polls that wait for this change. */
    void onChange(long position, int partition, Key key) {
        if (!byPrefix.isEmpty()) {
            for (LoopPoll poll : byPrefix.matching(key.bytes())) {
                poll.onChange(position, partition, key);
            }
        }
    }

    void wakeIf(Predicate<LoopPoll> selected) {
        byFeed.values().stream().filter(selected).toList().forEach(LoopPoll::wake);
    }
}
