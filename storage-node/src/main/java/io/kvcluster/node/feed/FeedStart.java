package io.kvcluster.node.feed;

/** Where a feed begins. */
sealed interface FeedStart {
    /** Deliver all current states, then the changes. */
    record Listing() implements FeedStart {}

    /** Deliver the changes that begin after the feed has caught up. */
    record Now() implements FeedStart {}

    /** Deliver the changes after an earlier feed's cursor. */
    record After(FeedCursor cursor) implements FeedStart {}
}
