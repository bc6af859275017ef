package io.kvcluster.node.simulation;

import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.storage.log.Durability;
import java.util.Optional;

/** The node settings that a simulation or a script may choose. */
record NodeSetup(Durability durability, GroupSettings groups, FeedSettings feed, Optional<Archiver.Target> backup) {
    /** Raft logs are truncated early, so that short runs reach state transfers. */
    static final NodeSetup DEFAULT = new NodeSetup(
            new Durability.Fsync(),
            GroupSettings.DEFAULT.withRetention(200, 1_000, 30_000),
            FeedSettings.DEFAULT,
            Optional.empty());

    /** Writes are acknowledged before the fsync, which follows at this interval. */
    NodeSetup periodic(long millis) {
        return new NodeSetup(new Durability.Periodic(millis), groups, feed, backup);
    }

    NodeSetup with(GroupSettings other) {
        return new NodeSetup(durability, other, feed, backup);
    }

    NodeSetup with(FeedSettings other) {
        return new NodeSetup(durability, groups, other, backup);
    }

    NodeSetup with(Archiver.Target other) {
        return new NodeSetup(durability, groups, feed, Optional.of(other));
    }

    /** 0 with durability Fsync. */
    int fsyncIntervalMillis() {
        return durability instanceof Durability.Periodic(long millis) ? (int) millis : 0;
    }
}
