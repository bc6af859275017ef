package io.kvcluster.node.backup;

import java.util.List;
import java.util.Optional;

/**
 * One partition's entry in a log object. Through their parents, the chunks of a partition form a chain.
 *
 * @param parent the log object with the previous chunk; empty at the start of a chain
 * @param snapshot the latest complete snapshot of this chain
 * @param cursor the feed's cursor, which covers only the records of this chunk, its ancestors and the chain's first snapshot
 * @param floor the HLC timestamp up to which the cursor covers every change
 * @param logBytes the size of the chain's records since that snapshot, before compression
 * @param newestMillis no record of the chain up to this chunk was written later
 */
record Chunk(
        int partition,
        String parent,
        String snapshot,
        String cursor,
        long floor,
        long logBytes,
        long newestMillis,
        List<Round> rounds,
        Section data) {
    /**
     * A complete round of the feed, which is a recovery point. The times are those of the cluster's clock.
     *
     * @param records how many of the chunk's records were delivered before the round ended
     */
    record Round(long beginMillis, long endMillis, int records) {}

    /** The header of a log object. */
    record Header(List<Chunk> chunks) {
        Optional<Chunk> of(int partition) {
            return chunks.stream()
                    .filter(chunk -> chunk.partition() == partition)
                    .findFirst();
        }
    }
}
