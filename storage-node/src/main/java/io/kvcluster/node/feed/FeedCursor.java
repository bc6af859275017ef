package io.kvcluster.node.feed;

import java.util.BitSet;
import java.util.List;

/**
 * The point from which a feed can continue, on any node.
 *
 * @param floor every change with an HLC timestamp up to this one was delivered
 * @param expiriesFromMillis every expiry before this time was delivered
 */
record FeedCursor(long floor, long expiriesFromMillis, List<MemberCursor> members) {
    FeedCursor {
        members = List.copyOf(members);
    }

    /** A position that is valid for each of the member's listed partitions. The bit set must not be modified. */
    record MemberCursor(String storeId, long journalId, long position, BitSet partitions) {}
}
