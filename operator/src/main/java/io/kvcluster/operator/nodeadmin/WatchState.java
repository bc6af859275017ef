package io.kvcluster.operator.nodeadmin;

import java.time.Instant;
import java.util.Optional;

/**
 * The operator's view of one node.
 *
 * @param since when the liveness last changed
 * @param steadySince when the node last became reachable, or changed its ring, its reachable peers, its suspect
 *     partitions or the state of its warm-up
 * @param lastReportAt when the last report arrived
 * @param report the last report, kept while the node is down
 * @param acknowledged the last ring that the node acknowledged to this process; it is durable and in use there
 */
public record WatchState(
        Liveness liveness,
        Instant since,
        Instant steadySince,
        Optional<Instant> lastReportAt,
        Optional<NodeReport> report,
        Optional<Publication> acknowledged) {
    public boolean isUp() {
        return liveness == Liveness.UP;
    }
}
