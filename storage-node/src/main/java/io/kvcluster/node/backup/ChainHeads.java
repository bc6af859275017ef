package io.kvcluster.node.backup;

import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.proto.link.StoreMark;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the newest chunks in the archive, so that a node can continue the chains of other nodes or of its previous process. All methods block. */
final class ChainHeads {
    private static final Logger LOG = LoggerFactory.getLogger(ChainHeads.class);

    private final ClusterArchive cluster;
    private final Ring ring;
    private final long maxAgeMillis;
    private final Map<Integer, Chain.Head> heads = new TreeMap<>();
    private boolean earlierHistory;
    private long newestMillis;

    /** @param maxAgeMillis an older chain is not continued */
    ChainHeads(ClusterArchive cluster, Ring ring, long maxAgeMillis) {
        this.cluster = cluster;
        this.ring = ring;
        this.maxAgeMillis = maxAgeMillis;
    }

    /** Returns the mark in the newest log object of the store. */
    Optional<StoreMark> lastMark(String storeId) throws IOException {
        List<StoreMark> marks = new ArrayList<>();
        visitNewest(log -> !ArchiveLayout.storeOf(log.name()).equals(storeId)
                || !marks.add(cluster.log(log.name()).mark(storeId)));
        return marks.stream().findFirst();
    }

    /**
     * The result omits the partitions that have no recent, readable chunk of the ring's history.
     *
     * <p><b>Must</b>: the last state of an earlier history is protected before a new chain can replace it.
     */
    Map<Integer, Chain.Head> find(Set<Integer> partitions, long nowMillis) throws IOException {
        Set<Integer> wanted = new TreeSet<>(partitions);
        visitNewest(log -> {
            for (Chunk chunk : cluster.log(log.name()).chunks()) {
                if (!wanted.remove(chunk.partition())) {
                    continue;
                }
                if (chunk.recoveryEpoch() < ring.recoveryEpoch()) {
                    earlierHistory = true;
                } else if (ArchiveLayout.millisOf(log.name()) >= nowMillis - maxAgeMillis) {
                    addHead(log.name(), chunk);
                }
            }
            return !wanted.isEmpty();
        });
        if (earlierHistory) {
            LossBackups.keep(cluster, ring.recoveryEpoch());
        }
        return heads;
    }

    boolean foundEarlierHistory() {
        return earlierHistory;
    }

    /** The limit counts from the newest object, because the cluster may have been down for long. */
    private void visitNewest(ClusterArchive.LogVisitor visitor) throws IOException {
        cluster.logsUntil(Long.MAX_VALUE, log -> {
            newestMillis = Math.max(newestMillis, ArchiveLayout.millisOf(log.name()));
            try {
                return ArchiveLayout.millisOf(log.name()) >= newestMillis - maxAgeMillis && visitor.visit(log);
            } catch (DamagedArchiveException damaged) {
                LOG.warn("Not continuing from {}: {}", log.name(), damaged.getMessage());
                return true;
            }
        });
    }

    private void addHead(String log, Chunk chunk) throws IOException {
        try {
            heads.put(
                    chunk.partition(),
                    new Chain.Head(
                            log,
                            chunk.snapshot(),
                            cluster.snapshot(chunk.snapshot()),
                            chunk.logBytes(),
                            new RecordFeed.Position(chunk.cursor(), chunk.floor()),
                            chunk.newestMillis(),
                            chunk.lastRound()));
        } catch (DamagedArchiveException damaged) {
            LOG.warn("Not continuing partition {}: {}", chunk.partition(), damaged.getMessage());
        }
    }
}
