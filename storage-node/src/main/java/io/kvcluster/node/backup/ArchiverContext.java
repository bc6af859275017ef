package io.kvcluster.node.backup;

import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.version.Hlc;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The dependencies that the parts of an {@link Archiver} share.
 *
 * @param hlc the cluster time as an HLC timestamp
 * @param replicas indexed by partition
 * @param entries for the Raft entries on their way to the chains
 * @param fingerprints for the chains' sets of recent versions
 */
record ArchiverContext(
        Archiver.Target target,
        NodeContext node,
        BackupServices.Origin origin,
        RecordFeed.Source feeds,
        ArchiveQueue queue,
        LongSupplier hlc,
        RandomGenerator random,
        List<FeedReplica> replicas,
        BooleanSupplier mayHaveTransactions,
        CutBarrier barrier,
        ByteBudget entries,
        ByteBudget fingerprints) {
    BackupSettings settings() {
        return target.settings();
    }

    long millis() {
        return Hlc.millis(hlc.getAsLong());
    }
}
