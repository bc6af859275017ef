package io.kvcluster.node.backup;

import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of a node that backups and restores use.
 *
 * @param hlc the cluster time as an HLC timestamp
 * @param peerReports the state of the other members
 */
public record BackupServices(
        Environment environment,
        NodeContext node,
        int partitions,
        RecordFeed.Source feeds,
        RecordImporter importer,
        LongSupplier hlc,
        Supplier<List<PeerReport>> peerReports) {
    /** The loop to which this package's state is confined. */
    Loop loop() {
        return feeds.loop();
    }

    long millis() {
        return Hlc.millis(hlc.getAsLong());
    }
}
