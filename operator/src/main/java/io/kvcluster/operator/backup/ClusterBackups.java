package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.crd.Backup;
import io.kvcluster.crd.BackupStatus;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.LatestReconciliations;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.CommonEntries;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the backups, the schedule and retention of one cluster name. One thread at a time calls {@link #reconcile}. */
final class ClusterBackups {
    static final String RBAC_REMEDY =
            "grant the operator the permissions for kvbackups that the chart's templates/rbac.yaml lists";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterBackups.class);
    /** The delay before a rejected request or the lookup of a missing cluster is repeated. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final ClusterKey key;
    private final Effects effects;
    private final BackupRunner backups;
    private final ScheduleRunner schedule;
    private final RetentionRunner retention;
    private final Map<String, Instant> retryAt = new HashMap<>();
    private Instant missingUntil = Instant.MIN;
    private @Nullable BackupStatus status;

    ClusterBackups(ClusterKey key, Effects effects) {
        this.key = key;
        this.effects = effects;
        this.backups = new BackupRunner(effects);
        this.schedule = new ScheduleRunner(key, effects);
        this.retention = new RetentionRunner(key, effects);
    }

    /** @param latest empty if the operator has not reconciled a KvCluster with this name */
    BackupReport reconcile(Optional<LatestReconciliations.Reconciliation> latest, Listing listing, Instant now) {
        List<Request> known = listing.of(key);
        Source source = latest.map(found -> Source.of(key, found)).orElseGet(Source.Unknown::new);
        if (known.stream().anyMatch(backup -> !backup.state().isFinished())) {
            attempt("advance", now, () -> backups.advance(known, latest.isPresent() ? source : lookUp(now), now));
        }
        attempt("delete", now, () -> backups.deleteExpired(known, now));
        attempt("conditions", now, () -> effects.addMissingConditions(known, now));
        Observation observation = latest.flatMap(LatestReconciliations.Reconciliation::observation)
                .orElse(null);
        Backup spec = observation == null ? null : observation.spec().backup();
        if (observation == null || spec == null) {
            status = null;
            return new BackupReport(null, List.of());
        }
        BackupStatus next = status == null ? History.storedStatus(observation) : status;
        Optional<Instant> announced =
                Optional.ofNullable(next.nextScheduleTime()).map(Instant::parse);
        next = next.withNextSchedule(
                schedule.run(spec.schedule(), CommonEntries.of(observation.spec()), announced, source, listing, now)
                        .map(Instant::toString)
                        .orElse(null));
        if (observation.ring().isPresent()) {
            next = withLastBackup(next, known, observation.ring().get().clusterId());
        }
        if (source instanceof Source.Ready ready) {
            effects.repeatRenewal(ready, now);
            next = retention.run(observation, spec, ready, listing, next.withRetentionProgress(null), now);
            List<String> earlier = earlierData(observation);
            if (ready.isRecoverable() || !earlier.isEmpty()) {
                next = next.withEarlierData(earlier);
            }
        }
        status = next;
        return new BackupReport(
                next,
                Stream.concat(schedule.warning().stream(), retention.warning(listing).stream())
                        .toList());
    }

    /** The members list the archive at different times, so the longest report counts. */
    private static List<String> earlierData(Observation observation) {
        return new Archives(observation)
                .reports().values().stream()
                        .map(report -> Stream.concat(
                                        report.getLossesList().stream(), report.getNamesakesList().stream())
                                .toList())
                        .max(Comparator.comparingInt(List::size))
                        .orElse(List.of());
    }

    /** A cluster without a reconciliation may exist, as just after the operator has started. */
    private Source lookUp(Instant now) {
        if (!now.isBefore(missingUntil)) {
            if (effects.clusterExists()) {
                return new Source.Unknown();
            }
            missingUntil = now.plus(RETRY_DELAY);
        }
        return Source.missing(key);
    }

    /** A backup whose KvBackup was deleted is still in the archive, so it stays the last one until a newer one completes. */
    private static BackupStatus withLastBackup(BackupStatus status, List<Request> known, String clusterId) {
        Optional<Request> newest = FinishedBackups.newestCompleted(known, clusterId);
        String time = newest.map(backup -> backup.status().time()).orElse(null);
        String before = status.lastBackupTime();
        boolean deleted = known.stream().noneMatch(backup -> backup.name().equals(status.lastBackup()));
        if (deleted && before != null && (time == null || Instant.parse(time).isBefore(Instant.parse(before)))) {
            return status;
        }
        return status.withLastBackup(newest.map(Request::name).orElse(null), time);
    }

    /** Runs requests to the API server, so that their failure neither stops the other work nor repeats every second. */
    private void attempt(String action, Instant now, Runnable requests) {
        if (now.isBefore(retryAt.getOrDefault(action, Instant.MIN))) {
            return;
        }
        try {
            requests.run();
        } catch (KubernetesClientException e) {
            // A conflict or a missing object means that the cache lags.
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT && e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                retryAt.put(action, now.plus(RETRY_DELAY));
                LOG.warn("event=backup-request-failed cluster={} action={} why=\"{}\"", key, action, e.getMessage());
            }
        }
    }
}
