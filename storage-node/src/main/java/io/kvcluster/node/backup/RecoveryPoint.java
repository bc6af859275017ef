package io.kvcluster.node.backup;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kvcluster.node.backup.ObjectFormat.Added;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A state of one partition that the archive can restore. It contains every write that was acknowledged at quorum or above before
 * {@code beginMillis}, and nothing that was written after {@code endMillis}.
 *
 * @param logObject the object with the round's chunk
 * @param records how many of that chunk's records belong to the recovery point
 * @param floor the point has every write, at any level, up to this HLC timestamp; 0 if unknown
 * @param linkLagMillis the writes of a linked cluster are complete only until this long before {@code beginMillis}
 * @param mayBePartial see {@link Chunk.Round}
 * @param isCut see {@link Chunk.Cut}; the chunks also have records from after {@code endMillis}, which do not belong to the point
 * @param exact see {@link Chunk.Cut}
 */
public record RecoveryPoint(
        int partition,
        String logObject,
        int records,
        long beginMillis,
        long endMillis,
        long floor,
        @Added long linkLagMillis,
        @Added boolean mayBePartial,
        @Added @JsonProperty("isCut") boolean isCut,
        @Added boolean exact) {
    long completeUntilMillis() {
        return beginMillis - linkLagMillis;
    }

    static List<RecoveryPoint> ofCuts(String logObject, Chunk chunk) {
        return chunk.cuts().stream()
                .map(cut -> new RecoveryPoint(
                        chunk.partition(),
                        logObject,
                        cut.records(),
                        cut.beginMillis(),
                        cut.millis(),
                        cut.floor(),
                        cut.linkLagMillis(),
                        false,
                        true,
                        cut.exact()))
                .toList();
    }

    /** The points of the rounds. */
    static List<RecoveryPoint> of(String logObject, Chunk chunk) {
        List<RecoveryPoint> points = new ArrayList<>();
        for (Chunk.Round round : chunk.rounds()) {
            long floor = points.size() == chunk.rounds().size() - 1 ? chunk.floor() : 0;
            points.add(new RecoveryPoint(
                    chunk.partition(),
                    logObject,
                    round.records(),
                    round.beginMillis(),
                    round.endMillis(),
                    floor,
                    round.linkLagMillis(),
                    round.mayBePartial(),
                    false,
                    false));
        }
        return points;
    }

    /**
     * Returns the name of the snapshot on which this point is based. Blocks.
     *
     * <p><b>Must</b>: it ended before the round began. A later one can contain later writes.
     *
     * @param latest the snapshot that the point's chunk names
     */
    String baseSnapshot(ClusterArchive cluster, String latest) throws IOException {
        String name = latest;
        for (Snapshot snapshot = cluster.snapshot(name);
                snapshot.endMillis() >= beginMillis && !snapshot.previous().isEmpty();
                snapshot = cluster.snapshot(name)) {
            name = snapshot.previous();
        }
        return name;
    }
}
