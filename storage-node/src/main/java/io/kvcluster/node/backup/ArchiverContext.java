package io.kvcluster.node.backup;

import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.version.Hlc;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The dependencies that the parts of an {@link Archiver} share.
 *
 * @param hlc the cluster time as an HLC timestamp
 */
record ArchiverContext(
        Archiver.Target target,
        NodeContext node,
        BackupServices.Origin origin,
        RecordFeed.Source feeds,
        ArchiveQueue queue,
        LongSupplier hlc,
        RandomGenerator random) {
    BackupSettings settings() {
        return target.settings();
    }

    long millis() {
        return Hlc.millis(hlc.getAsLong());
    }
}
