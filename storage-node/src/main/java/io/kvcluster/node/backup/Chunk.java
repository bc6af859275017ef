package io.kvcluster.node.backup;

import io.kvcluster.node.backup.ObjectFormat.Added;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.proto.link.StoreMark;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One partition's entry in a log object. Through their parents, the chunks of a partition form a chain.
 *
 * @param parent the log object with the last chunk whose records this one does not repeat; empty at the start of a chain
 * @param snapshot the latest complete snapshot of this chain
 * @param cursor the feed's cursor, which covers only the records of this chunk, its ancestors and the chain's first snapshot
 * @param floor the HLC timestamp up to which the cursor covers every change
 * @param logBytes the size of the chain's records since that snapshot, before compression
 * @param newestMillis no record of the chain up to this chunk was written later
 * @param cuts in the order of their times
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
        Section data,
        @Added List<Cut> cuts) {

    @SuppressWarnings("ConstantValue") // The cuts are absent from the chunks of earlier releases.
    Chunk {
        cuts = cuts == null ? List.of() : cuts;
    }
    /**
     * A complete round of the feed, which is a recovery point. The times are those of the cluster's clock.
     *
     * @param records how many of the chunk's records were delivered before the round ended
     * @param linkLagMillis how far the writes of a linked cluster were behind when the round began
     * @param mayBePartial the chain has cuts, or the cluster may have had transactions, so a restore uses a {@link Cut}
     */
    record Round(
            long beginMillis,
            long endMillis,
            int records,
            @Added long linkLagMillis,
            @Added boolean mayBePartial) {
        static final Round NONE = new Round(0, 0, 0, 0, false);
    }

    /**
     * A time as of which the chain has every Raft-owned key: it is their state if later records are dropped (ADR 65).
     *
     * @param beginMillis of the last round that ended by then, like the link's lag and the floor
     * @param records how many of the chunk's records precede the moment at which the time was closed
     * @param exact the same holds for the leaderless keys, and the time divides all writes in their real order
     */
    record Cut(
            long millis,
            long beginMillis,
            int records,
            long linkLagMillis,
            long floor,
            @Added boolean exact) {}

    /** The newest recovery point that a restore uses by default. */
    Round lastRound() {
        return lastRound(rounds, cuts);
    }

    static Round lastRound(List<Round> rounds, List<Cut> cuts) {
        return Stream.concat(
                        rounds.stream().filter(round -> !round.mayBePartial()),
                        cuts.stream()
                                .map(cut -> new Round(
                                        cut.beginMillis(), cut.millis(), cut.records(), cut.linkLagMillis(), false)))
                .max(Comparator.comparingLong(Round::beginMillis))
                .orElse(Round.NONE);
    }

    /** Identifies the history of the cluster to which the chain belongs. */
    long recoveryEpoch() {
        return RecordFeed.recoveryEpochOf(cursor);
    }

    /** The header of a log object, with the cluster's settings during its rounds. The last three fields are the mark of the writer's store; {@code run} is 0 if it has none. */
    record Header(
            int partitions,
            long rpoMillis,
            String conflictResolution,
            String resolver,
            List<Chunk> chunks,
            @Added boolean clientAuthRequired,
            @Added long recoveryEpoch,
            @Added long run,
            @Added long durableLsn) {
        StoreMark mark(String storeId) {
            return StoreMark.newBuilder()
                    .setStoreId(storeId)
                    .setRecoveryEpoch(recoveryEpoch)
                    .setRun(run)
                    .setDurableLsn(durableLsn)
                    .build();
        }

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
