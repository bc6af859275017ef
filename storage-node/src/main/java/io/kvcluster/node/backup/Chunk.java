package io.kvcluster.node.backup;

import java.util.List;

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

    /** Returns when the last round began; 0 if the chunk has none. */
    long lastBeginMillis() {
        return rounds.isEmpty() ? 0 : rounds.getLast().beginMillis();
    }

    /** The header of a log object, with the cluster's settings during its rounds. */
    record Header(int partitions, long rpoMillis, String conflictResolution, String resolver, List<Chunk> chunks) {
        /** @param object this object's name */
        Chunk chunk(String object, int partition) throws DamagedArchiveException {
            return chunks.stream()
                    .filter(chunk -> chunk.partition() == partition)
                    .findFirst()
                    .orElseThrow(() -> new DamagedArchiveException(object, "has no chunk of partition " + partition));
        }

        long bodyBytes() {
            return chunks.stream().mapToLong(chunk -> chunk.data().length()).sum();
        }
    }
}
