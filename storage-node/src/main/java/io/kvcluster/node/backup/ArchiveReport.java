package io.kvcluster.node.backup;

import io.kvcluster.proto.backup.ArchiveStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The state of archiving on one node.
 *
 * @param lag the age of the oldest among the partitions' newest uploaded recovery points
 * @param status empty while the node has no ring, or the ring is loading
 */
public record ArchiveReport(Duration lag, long bufferedBytes, Optional<ArchiveStatus> status) {
    static final ArchiveReport NOT_STARTED = new ArchiveReport(Duration.ZERO, 0, Optional.empty());

    /** @param assignments by partition, in ascending order */
    static ArchiveReport of(ArchiverContext context, Map<Integer, Assignment> assignments) {
        ArchiveStatus.Builder status = ArchiveStatus.newBuilder();
        long now = context.millis();
        long oldest = now;
        for (Map.Entry<Integer, Assignment> each : assignments.entrySet()) {
            long uploaded = each.getValue().uploadedBeginMillis;
            oldest = Math.min(oldest, uploaded == 0 ? each.getValue().assignedMillis : uploaded);
            if (now - uploaded <= context.settings().rpo().toMillis()) {
                status.addCurrent(each.getKey());
            } else if (uploaded == 0 || each.getValue().chain == null) {
                status.addSnapshotPending(each.getKey());
            } else {
                status.addBehind(each.getKey());
            }
        }
        context.queue().failure().map(ArchiveProblems::of).ifPresent(status::setProblem);
        return new ArchiveReport(
                Duration.ofMillis(now - oldest), context.queue().bufferedBytes(), Optional.of(status.build()));
    }
}
