package io.kvcluster.ring.change;

import java.util.List;

/**
 * A store's report on its replica of a moving partition.
 *
 * @param copyEpoch identifies the move
 * @param complete all data is durable and the replica serves requests
 * @param exchanged non-suspect stores with which a repair session completed under a ring epoch of at least {@code
 *     copyEpoch}
 * @param met all stores with which such a session completed, including suspect ones
 */
public record CopyProof(int partition, long copyEpoch, boolean complete, List<String> exchanged, List<String> met) {
    public CopyProof {
        exchanged = List.copyOf(exchanged);
        met = List.copyOf(met);
    }
}
