package io.kvcluster.operator.backup;

import com.google.common.collect.Comparators;
import com.google.common.collect.Range;
import io.kvcluster.crd.Backup;
import io.kvcluster.crd.BackupStatus;
import io.kvcluster.crd.RecoveryGap;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.resources.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the end and the gaps of the recovery window of one {@link History}. Thread-safe.
 *
 * <p><b>Must</b>: a time in the window is in a gap, unless a confirmed recovery point precedes it by less than the
 * objective. A restore refuses older points.
 */
final class RecoveryWindow {
    static final int MAX_GAPS = 32;

    /** Each refresh is a write to the API server. */
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

    private final ArchivedTimes archived = new ArchivedTimes();
    private final List<RecoveryGap> gaps;
    private @Nullable Instant latest;

    /** The objective at {@link #latest}; null if that was before this operator started. */
    private @Nullable Duration latestRpo;

    /** Whether archiving was seen to stall after {@link #latest}. */
    private boolean interrupted;

    private BackupStatus published;

    RecoveryWindow(BackupStatus stored) {
        published = stored;
        latest = time(stored.latestRecoveryTime()).orElse(null);
        gaps = new ArrayList<>(gapsOf(stored));
    }

    /** Returns the status with the window. Call with every observation, so that no change of a report is missed. */
    synchronized BackupStatus update(Observation observation, Backup spec, BackupStatus status) {
        Duration rpo = Durations.parse(spec.rpo()).orElseThrow();
        ArchiveSample sample = ArchiveSample.of(observation, rpo);
        archived.add(sample, observation.now()).forEach(period -> extend(period, rpo));
        boolean stalled = sample.progress().isEmpty();
        interrupted |= !sample.gaps().isEmpty()
                || (stalled && observation.pods().values().stream().noneMatch(PodView::isLivenessUnknown));
        time(status.earliestRecoveryTime()).ifPresent(earliest -> startAt(earliest, rpo));
        limitGaps();
        Optional<Instant> end = end(status);
        Optional<Instant> shown = time(published.latestRecoveryTime());
        boolean due = stalled
                || !gaps.equals(gapsOf(published))
                || end.isEmpty()
                || shown.isEmpty()
                || !end.get().isBefore(shown.get().plus(REFRESH_INTERVAL))
                || !isInWindow(shown.get(), status);
        published = status.withWindow(
                (due ? end : shown).map(Instant::toString).orElse(null),
                List.copyOf(gaps),
                History.of(observation).orElse(null));
        return published;
    }

    /** Returns the last result of {@link #update}. */
    synchronized BackupStatus published() {
        return published;
    }

    /** Returns the end of the window, which can be newer than the published one. */
    synchronized Optional<Instant> end() {
        return end(published);
    }

    private Optional<Instant> end(BackupStatus status) {
        return Optional.ofNullable(latest).filter(time -> isInWindow(time, status));
    }

    /** Retention withdraws the start of the window while the archive may be damaged or emptied. */
    private static boolean isInWindow(Instant time, BackupStatus status) {
        return time(status.earliestRecoveryTime())
                .map(earliest -> !time.isBefore(earliest))
                .orElse(status.lastRetentionTime() == null);
    }

    private void extend(Range<Instant> period, Duration rpo) {
        Instant start = period.lowerEndpoint();
        if (latest == null) {
            gaps.clear();
            gaps.add(new RecoveryGap(null, start.toString(), RecoveryGap.UNOBSERVED));
            interrupted = false;
        } else if (!period.upperEndpoint().isAfter(latest)) {
            return;
        } else if (start.isAfter(latest)) {
            Instant from = lastTimeServedBy(latest, Comparators.min(rpo, Objects.requireNonNullElse(latestRpo, rpo)));
            if (from.isBefore(start)) {
                gaps.add(new RecoveryGap(
                        from.toString(),
                        start.toString(),
                        interrupted ? RecoveryGap.INTERRUPTED : RecoveryGap.UNOBSERVED));
            }
            interrupted = false;
        }
        latest = period.upperEndpoint();
        latestRpo = rpo;
    }

    /** Merges the oldest gaps of a full list, because dropping one would claim its times. */
    private void limitGaps() {
        while (gaps.size() > MAX_GAPS) {
            RecoveryGap first = gaps.removeFirst();
            RecoveryGap second = gaps.removeFirst();
            String reason = first.reason().equals(second.reason()) ? first.reason() : RecoveryGap.INTERRUPTED;
            gaps.addFirst(new RecoveryGap(first.from(), second.to(), reason));
        }
    }

    /** Removes or shortens the gaps that begin before the window. A longer retention adds times whose gaps are unknown. */
    private void startAt(Instant earliest, Duration rpo) {
        Instant from = lastTimeServedBy(earliest, rpo);
        time(published.earliestRecoveryTime())
                .filter(earliest::isBefore)
                .ifPresent(before -> gaps.addFirst(new RecoveryGap(null, before.toString(), RecoveryGap.UNOBSERVED)));
        gaps.removeIf(gap -> gap.from() == null && archived.isUndisturbedSince(earliest));
        gaps.replaceAll(gap -> time(gap.from()).orElse(Instant.MIN).isBefore(earliest)
                ? new RecoveryGap(from.toString(), gap.to(), gap.reason())
                : gap);
        gaps.removeIf(gap -> !time(gap.from()).orElseThrow().isBefore(Instant.parse(gap.to())));
    }

    private static Instant lastTimeServedBy(Instant point, Duration rpo) {
        return point.plusSeconds(rpo.minus(ArchivedTimes.MARGIN).toSeconds());
    }

    static List<RecoveryGap> gapsOf(BackupStatus status) {
        return Objects.requireNonNullElse(status.gaps(), List.of());
    }

    private static Optional<Instant> time(@Nullable String text) {
        return Optional.ofNullable(text).map(Instant::parse);
    }
}
