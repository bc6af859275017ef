package io.kvcluster.node.feed;

import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.membership.TestRings;
import io.kvcluster.ring.Ring;
import java.util.List;

/** Issues tokens as a cluster does that no test runs. */
public final class ForeignTokens {
    private ForeignTokens() {}

    public static String of(KeyRange range) {
        Ring ring = Ring.require(
                TestRings.withHash(TestRings.first("a").toBuilder().setClusterId(TestRings.OTHER_CLUSTER_ID)));
        return new WatchTokens(ring, range).encode(new FeedStart.After(new FeedCursor(1, 1, List.of())));
    }
}
