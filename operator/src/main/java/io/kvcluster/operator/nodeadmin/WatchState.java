package io.kvcluster.operator.nodeadmin;

import java.time.Instant;
import java.util.Optional;

/**
 * A pod's node as the operator knows it.
 *
 * @param since when liveness got its value
 * @param steadySince when the node last became reachable, or changed its ring, its reachable peers or its suspect partitions
 * @param heardAt when the last report arrived
 * @param report the last one, also of a node that is silent by now
 * @param acknowledged the last ring that the node acknowledged to this operator process: it is durable there, and in use
 */
public record WatchState(
        Liveness liveness,
        Instant since,
        Instant steadySince,
        Optional<Instant> heardAt,
        Optional<NodeReport> report,
        Optional<Publication> acknowledged) {
    public boolean isUp() {
        return liveness == Liveness.UP;
    }
}
