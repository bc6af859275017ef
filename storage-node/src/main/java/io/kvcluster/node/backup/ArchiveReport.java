package io.kvcluster.node.backup;

import io.kvcluster.node.coordinator.HlcAges;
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
    static ArchiveReport of(
            ArchiverContext context, HlcAges ages, Map<Integer, Assignment> assignments, ArchiveStatus.Builder status) {
        long rpo = context.settings().rpo().toMillis();
        long now = context.millis();
        long lag = 0;
        ages.sample();
        for (Map.Entry<Integer, Assignment> each : assignments.entrySet()) {
            Assignment assignment = each.getValue();
            long uploaded = assignment.uploaded.beginMillis();
            long complete = uploaded - assignment.uploaded.linkLagMillis();
            lag = Math.max(lag, ages.ageMillis(complete == 0 ? assignment.assignedMillis : complete));
            if (assignment.hasOnlyNewCuts(now, rpo)) {
                status.addSnapshotPending(each.getKey());
            } else if (ages.ageMillis(complete) <= rpo && !assignment.hasLaggingCut(now, rpo)) {
                status.addCurrent(each.getKey());
            } else if (uploaded != 0 && assignment.chain != null) {
                status.addBehind(each.getKey())
                        .setWaitsForLink(status.getWaitsForLink() || ages.ageMillis(uploaded) <= rpo);
            } else if (assignment.searched || now - assignment.assignedMillis > rpo / 2) {
                status.addSnapshotPending(each.getKey());
            }
        }
        assignments.values().stream()
                .flatMap(each -> each.gaps(now, rpo))
                .distinct()
                .forEach(status::addGaps);
        if (ages.isAhead()) {
            status.setClockAheadMillis(context.origin().clockAheadMillis().getAsLong());
        }
        context.queue().failure().map(ArchiveProblems::of).ifPresent(status::setProblem);
        return new ArchiveReport(Duration.ofMillis(lag), context.queue().bufferedBytes(), Optional.of(status.build()));
    }
}
