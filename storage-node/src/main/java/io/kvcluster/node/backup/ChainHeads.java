package io.kvcluster.node.backup;

import io.kvcluster.node.feed.RecordFeed;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the newest chunks in the archive, so that a node can continue the chains of other nodes or of its previous process. */
final class ChainHeads {
    private static final Logger LOG = LoggerFactory.getLogger(ChainHeads.class);

    private ChainHeads() {}

    /** Blocks. The result omits the partitions that have no readable chunk since the given time. */
    static Map<Integer, Chain.Head> find(ClusterArchive cluster, Set<Integer> partitions, long sinceMillis)
            throws IOException {
        Map<Integer, Chain.Head> heads = new TreeMap<>();
        Set<Integer> wanted = new TreeSet<>(partitions);
        cluster.logsUntil(Long.MAX_VALUE, log -> {
            if (ArchiveLayout.millisOf(log.name()) < sinceMillis) {
                return false;
            }
            try {
                for (Chunk chunk : cluster.log(log.name()).chunks()) {
                    if (wanted.remove(chunk.partition())) {
                        heads.put(chunk.partition(), head(cluster, log.name(), chunk));
                    }
                }
            } catch (DamagedArchiveException damaged) {
                LOG.warn("Not continuing from {}: {}", log.name(), damaged.getMessage());
            }
            return !wanted.isEmpty();
        });
        return heads;
    }

    private static Chain.Head head(ClusterArchive cluster, String log, Chunk chunk) throws IOException {
        return new Chain.Head(
                log,
                chunk.snapshot(),
                cluster.snapshot(chunk.snapshot()),
                chunk.logBytes(),
                new RecordFeed.Position(chunk.cursor(), chunk.floor()),
                chunk.newestMillis(),
                chunk.lastBeginMillis());
    }
}
