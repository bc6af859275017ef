package io.kvcluster.operator.console;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.proto.backup.ArchiveGap;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Derives the newest time up to which all partitions are archived from the nodes' reports and lags. */
final class NewestRecoveryPoint {
    private NewestRecoveryPoint() {}

    /**
     * @param readings by pod name, taken at {@code at}
     * @param known the previous result, which remains while no responding node archives some partition
     */
    static Optional<Instant> of(
            Observation observation, Map<String, NodeReading> readings, Instant at, Optional<Instant> known) {
        Optional<Ring> ring = observation.ring();
        if (observation.spec().backup() == null || ring.isEmpty()) {
            return Optional.empty();
        }
        Set<Integer> archived = new HashSet<>();
        Set<Integer> pending = new HashSet<>();
        List<ArchiveGap> gaps = new ArrayList<>();
        long millis = at.toEpochMilli();
        for (PodView pod : observation.pods().values()) {
            Optional<ArchiveStatus> status = pod.report().flatMap(NodeReport::archive);
            Optional<Duration> lag =
                    Optional.ofNullable(readings.get(pod.name())).flatMap(NodeReading::archiveLag);
            if (status.isPresent() && lag.isPresent()) {
                archived.addAll(status.get().getCurrentList());
                archived.addAll(status.get().getBehindList());
                pending.addAll(status.get().getSnapshotPendingList());
                gaps.addAll(status.get().getGapsList());
                millis = Math.min(millis, at.minus(lag.get()).toEpochMilli());
            }
        }
        if (archived.size() < ring.get().partitions()) {
            // A pending snapshot can mean that the archive is another one, or was emptied.
            return archived.containsAll(pending) ? known : Optional.empty();
        }
        gaps.sort(Comparator.comparingLong(ArchiveGap::getAfterMillis).reversed());
        for (ArchiveGap gap : gaps) {
            if (gap.getAfterMillis() < millis && millis < gap.getBeforeMillis()) {
                millis = gap.getAfterMillis();
            }
        }
        return Optional.of(Instant.ofEpochSecond(millis / 1000));
    }
}
