package io.kvcluster.ring.change;

import java.util.List;

/**
 * A store's report on its replica of a moving partition.
 *
 * @param copyEpoch identifies the move
 * @param complete all data is durable and the replica serves requests
 * @param repairedWith non-suspect stores with which a repair session completed under a ring epoch of at least {@code
 *     copyEpoch}
 * @param repairedWithIncludingSuspect all stores with which such a session completed, including suspect ones
 */
public record CopyProof(
        int partition,
        long copyEpoch,
        boolean complete,
        List<String> repairedWith,
        List<String> repairedWithIncludingSuspect) {
    public CopyProof {
        repairedWith = List.copyOf(repairedWith);
        repairedWithIncludingSuspect = List.copyOf(repairedWithIncludingSuspect);
    }
}
