package io.kvcluster.node.simulation;

import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.storage.log.Durability;
import java.util.Optional;

/** The node settings that a simulation or a script may choose. */
record NodeSetup(
        Durability durability,
        GroupSettings groups,
        FeedSettings feed,
        Optional<Archiver.Target> backup,
        Optional<RestoreScript.Source> restore,
        Optional<Site> site) {
    /** Raft logs are truncated early, so that short runs reach state transfers. */
    static final NodeSetup DEFAULT = new NodeSetup(
            new Durability.Fsync(),
            GroupSettings.DEFAULT.withRetention(200, 1_000, 30_000),
            FeedSettings.DEFAULT,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    /** Writes are acknowledged before the fsync, which follows at this interval. */
    NodeSetup periodic(long millis) {
        return new NodeSetup(new Durability.Periodic(millis), groups, feed, backup, restore, site);
    }

    NodeSetup with(GroupSettings other) {
        return new NodeSetup(durability, other, feed, backup, restore, site);
    }

    NodeSetup with(FeedSettings other) {
        return new NodeSetup(durability, groups, other, backup, restore, site);
    }

    NodeSetup with(Archiver.Target other) {
        return new NodeSetup(durability, groups, feed, Optional.of(other), restore, site);
    }

    NodeSetup restoring(RestoreScript.Source source) {
        return new NodeSetup(durability, groups, feed, backup, Optional.of(source), site);
    }

    NodeSetup at(Site other) {
        return new NodeSetup(durability, groups, feed, backup, restore, Optional.of(other));
    }

    String clusterId() {
        return site.map(Site::clusterId)
                .orElse(restore.isPresent() ? RestoreScript.CLUSTER_ID : SimOperator.CLUSTER_ID);
    }

    int partitions() {
        return restore.map(RestoreScript.Source::partitions)
                .or(() -> site.map(Site::partitions))
                .orElse(SimCluster.PARTITIONS);
    }

    /** 0 with durability Fsync. */
    int fsyncIntervalMillis() {
        return durability instanceof Durability.Periodic(long millis) ? (int) millis : 0;
    }
}
