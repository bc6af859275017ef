package io.kvcluster.operator.backup;

import com.google.common.collect.Range;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.proto.backup.ArchiveStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The archive reports of one observation. Times are whole seconds by the nodes' clocks, as those of a restore are.
 *
 * @param archivers the partitions that are within the objective, by node process
 * @param progress empty unless every partition is within the objective
 * @param behind whether a partition is known to have no recovery point within the objective
 * @param gaps the recent times that are not a recovery point of every partition
 */
record ArchiveSample(
        Map<String, List<Integer>> archivers, Optional<Progress> progress, boolean behind, List<Range<Instant>> gaps) {
    static final ArchiveSample NONE = new ArchiveSample(Map.of(), Optional.empty(), false, List.of());

    /**
     * @param time when the oldest report was sent; a paused node's last report is no evidence for later times
     * @param uploaded every partition has uploaded a recovery point of this time or later
     */
    record Progress(Instant time, Instant uploaded) {}

    static ArchiveSample of(Observation observation, Duration rpo) {
        Map<String, List<Integer>> archivers = new HashMap<>();
        Set<Integer> current = new HashSet<>();
        Set<Integer> behind = new HashSet<>();
        List<Range<Instant>> gaps = new ArrayList<>();
        long timeMillis = Long.MAX_VALUE;
        long uploadedMillis = Long.MAX_VALUE;
        for (Map.Entry<String, ArchiveStatus> entry :
                new Archives(observation).reports().entrySet()) {
            NodeReport node =
                    observation.pod(entry.getKey()).flatMap(PodView::report).orElseThrow();
            ArchiveStatus status = entry.getValue();
            if (node.clockSkewed() || status.getClockAheadMillis() != 0) {
                continue;
            }
            archivers.put(node.storeId() + "/" + node.incarnation(), status.getCurrentList());
            current.addAll(status.getCurrentList());
            behind.addAll(status.getBehindList());
            // A gap without an end is only an overdue upload, which the lag includes.
            status.getGapsList().stream()
                    .filter(gap ->
                            gap.getAfterMillis() < gap.getBeforeMillis() && gap.getBeforeMillis() != Long.MAX_VALUE)
                    .forEach(gap ->
                            gaps.add(Range.open(second(gap.getAfterMillis()), second(gap.getBeforeMillis() + 999))));
            if (status.getCurrentCount() > 0) {
                long lagMillis =
                        status.hasLagMillis() ? Math.min(status.getLagMillis(), rpo.toMillis()) : rpo.toMillis();
                timeMillis = Math.min(timeMillis, node.load().clockMillis());
                uploadedMillis = Math.min(uploadedMillis, node.load().clockMillis() - lagMillis);
            }
        }
        boolean complete = observation
                .ring()
                .filter(ring -> current.size() == ring.partitions())
                .isPresent();
        return new ArchiveSample(
                archivers,
                complete ? Optional.of(new Progress(second(timeMillis), second(uploadedMillis))) : Optional.empty(),
                !current.containsAll(behind),
                gaps);
    }

    private static Instant second(long millis) {
        return Instant.ofEpochSecond(Math.floorDiv(millis, 1000));
    }
}
