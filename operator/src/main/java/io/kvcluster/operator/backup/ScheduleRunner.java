package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.crd.BackupSchedule;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.operator.definition.CrdInstaller;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ApiErrors;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.CommonEntries;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the scheduled KvBackups of one cluster. */
final class ScheduleRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleRunner.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final ClusterKey cluster;
    private final Effects effects;
    private @Nullable Schedule schedule;
    private Optional<Wait> warning = Optional.empty();
    private Instant retryAt = Instant.MIN;

    ScheduleRunner(ClusterKey cluster, Effects effects) {
        this.cluster = cluster;
        this.effects = effects;
    }

    Optional<Wait> warning() {
        return warning;
    }

    /**
     * Starts the run that is due. While that is impossible, as in a stopped cluster, the run stays due.
     *
     * @param announced the time of the next run, from the previous call
     * @return the time of the next run
     */
    Optional<Instant> run(
            @Nullable BackupSchedule spec,
            CommonEntries common,
            Optional<Instant> announced,
            Source source,
            Listing listing,
            Instant now) {
        if (spec == null) {
            warning = Optional.empty();
            return Optional.empty();
        }
        if (schedule == null || !schedule.spec().equals(spec)) {
            schedule = Schedule.of(spec, now);
            retryAt = Instant.MIN;
        }
        return switch (schedule) {
            case Schedule.Invalid invalid -> {
                warning = warning(invalid.problem(), "correct the field");
                yield Optional.empty();
            }
            case Schedule.Valid valid ->
                now.isBefore(retryAt) ? announced : run(valid, common, announced, source, listing, now);
        };
    }

    private Optional<Instant> run(
            Schedule.Valid valid,
            CommonEntries common,
            Optional<Instant> announced,
            Source source,
            Listing listing,
            Instant now) {
        warning = switch (listing) {
            case Listing.Listed _ -> Optional.empty();
            case Listing.NoDefinition _ ->
                warning(
                        "no backups are created, because the KvBackup CRD is not installed",
                        CrdInstaller.remedy(KvBackup.class));
            case Listing.Failed(String why) ->
                warning(
                        "no backups are created, because the operator cannot list KvBackups: " + why,
                        ClusterBackups.RBAC_REMEDY);
        };
        Optional<Instant> due = announced.flatMap(time -> valid.due(time, now));
        if (due.isEmpty()) {
            return valid.nextAfter(now);
        }
        if (warning.isPresent() || !(source instanceof Source.Ready)) {
            return announced;
        }
        Optional<Request> previous = listing.of(cluster).stream()
                .filter(backup -> backup.isScheduled() && !backup.state().isFinished())
                .findFirst();
        if (previous.isPresent()) {
            LOG.info(
                    "event=backup-skipped cluster={} time={} running={}",
                    cluster,
                    due.get(),
                    previous.get().name());
            return valid.nextAfter(now);
        }
        try {
            effects.create(common.addTo(valid.backup(cluster, due.get())));
            return valid.nextAfter(now);
        } catch (KubernetesClientException e) {
            retryAt = now.plus(RETRY_DELAY);
            warning = warning(
                    "the API server did not create the KvBackup: " + ApiErrors.describe(e),
                    "check the namespace's quotas and admission policies, and " + ClusterBackups.RBAC_REMEDY);
            return announced;
        }
    }

    private static Optional<Wait> warning(String message, String remedy) {
        return Optional.of(new Wait(Check.BACKUP_NOT_SCHEDULED, "spec.backup.schedule", message, remedy));
    }
}
