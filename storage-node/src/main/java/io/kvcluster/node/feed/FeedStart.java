package io.kvcluster.node.feed;

import java.util.List;

/** Where a feed begins. */
sealed interface FeedStart {
    /** Deliver all current states, then the changes. */
    record Listing() implements FeedStart {}

    /** Deliver the changes that begin after the feed has caught up. */
    record Now() implements FeedStart {}

    /** Deliver the changes after an earlier feed's cursor. */
    record After(FeedCursor cursor) implements FeedStart {}

    /** Like {@link After}, with one cursor for each of the feed's partitions, in ascending order. It has no token. */
    record AfterEach(List<FeedCursor> cursors) implements FeedStart {}
}
