package io.kvcluster.node.backup;

import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.seams.Archive;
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
    static Map<Integer, Chain.Head> find(
            Archive archive, ArchiveLayout layout, Set<Integer> partitions, long sinceMillis) throws IOException {
        Map<Integer, Chain.Head> heads = new TreeMap<>();
        Set<Integer> wanted = new TreeSet<>(partitions);
        for (Archive.Entry entry :
                archive.list(layout.logFolder(), layout.logFrom(sinceMillis)).reversed()) {
            String name = entry.name();
            if (wanted.isEmpty()) {
                break;
            }
            try {
                for (Chunk chunk : ObjectFormat.open(archive, name, Chunk.Header.class)
                        .header()
                        .chunks()) {
                    if (wanted.remove(chunk.partition())) {
                        Snapshot snapshot = ObjectFormat.open(archive, chunk.snapshot(), Snapshot.class)
                                .header();
                        RecordFeed.Position position = new RecordFeed.Position(chunk.cursor(), chunk.floor());
                        heads.put(
                                chunk.partition(),
                                new Chain.Head(
                                        name,
                                        chunk.snapshot(),
                                        snapshot,
                                        chunk.logBytes(),
                                        position,
                                        chunk.newestMillis()));
                    }
                }
            } catch (DamagedArchiveException damaged) {
                LOG.warn("Not continuing from {}: {}", name, damaged.getMessage());
            }
        }
        return heads;
    }
}
