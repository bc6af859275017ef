package io.kvcluster.node.simulation;

import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.storage.log.Durability;

/** The node settings that a simulation or a script may choose. */
record NodeSetup(Durability durability, GroupSettings groups, FeedSettings feed) {
    /** Raft logs are truncated early, so that short runs reach state transfers. */
    static final NodeSetup DEFAULT = new NodeSetup(
            new Durability.Fsync(), GroupSettings.DEFAULT.withRetention(200, 1_000, 30_000), FeedSettings.DEFAULT);

    /** Writes are acknowledged before the fsync, which follows at this interval. */
    NodeSetup periodic(long millis) {
        return new NodeSetup(new Durability.Periodic(millis), groups, feed);
    }

    NodeSetup with(GroupSettings other) {
        return new NodeSetup(durability, other, feed);
    }

    NodeSetup with(FeedSettings other) {
        return new NodeSetup(durability, groups, other);
    }

    /** 0 with durability Fsync. */
    int fsyncIntervalMillis() {
        return durability instanceof Durability.Periodic(long millis) ? (int) millis : 0;
    }
}
