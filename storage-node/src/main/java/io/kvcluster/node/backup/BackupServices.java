package io.kvcluster.node.backup;

import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.history.StoreHistory;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that backups and restores use.
 *
 * @param replicas indexed by partition
 * @param hlc the cluster time as an HLC timestamp
 * @param peerReports the state of the other members
 */
public record BackupServices(
        Environment environment,
        NodeContext node,
        List<FeedReplica> replicas,
        RecordFeed.Source feeds,
        RecordImporter importer,
        CutBarrier barrier,
        LongSupplier hlc,
        Supplier<List<PeerReport>> peerReports,
        Origin origin) {

    /**
     * What the archive records about its source, and what limits its hold. Thread-safe.
     *
     * @param importedMillis by partition, the time before which the cluster has all writes of a linked cluster
     * @param leader by partition, the store ID of the Raft leader if it is known
     * @param lacksLeader by partition, whether the local replica has known no leader for several seconds
     * @param clockAheadMillis how far the HLC is ahead of the members' clocks
     */
    public record Origin(
            StoreHistory history,
            ToLongBiFunction<Ring, Integer> importedMillis,
            BooleanSupplier requiresClientAuth,
            BooleanSupplier lowOnSpace,
            BooleanSupplier mayHaveTransactions,
            IntFunction<@Nullable String> leader,
            IntPredicate lacksLeader,
            LongSupplier clockAheadMillis) {}

    /** The loop to which this package's state is confined. */
    Loop loop() {
        return feeds.loop();
    }

    long millis() {
        return Hlc.millis(hlc.getAsLong());
    }
}
