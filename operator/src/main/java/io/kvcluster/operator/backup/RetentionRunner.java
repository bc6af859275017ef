package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.crd.Backup;
import io.kvcluster.crd.BackupStatus;
import io.kvcluster.operator.nodeadmin.CallResult;
import io.kvcluster.operator.nodeadmin.JobText;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ApiErrors;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Durations;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.proto.backup.ApplyRetentionResponse;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.proto.backup.RetentionReport;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls ApplyRetention for one cluster, and acts on the report. */
final class RetentionRunner {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionRunner.class);

    private final ClusterKey cluster;
    private final Effects effects;
    private Retention state = Retention.IDLE;
    private Retention.Findings findings = Retention.Findings.NONE;

    /** The current run checks the chains that started until this time. The nodes' clocks may be ahead of the operator's. */
    private long checkingUntilMillis;

    /** The same for the last finished run; empty if that was before this operator started. */
    private OptionalLong checkedUntilMillis = OptionalLong.empty();

    RetentionRunner(ClusterKey cluster, Effects effects) {
        this.cluster = cluster;
        this.effects = effects;
    }

    Optional<Wait> warning(Listing listing) {
        if (listing instanceof Listing.Failed(String why)) {
            return Optional.of(warning(
                    "retention deletes nothing, because the operator cannot list KvBackups and one may be running: "
                            + why,
                    ClusterBackups.RBAC_REMEDY));
        }
        String remedy = "correct the cause; the operator retries periodically, and when the annotation "
                + Labels.APPLY_RETENTION + " changes";
        return state.failure()
                .map(failure -> "the last retention run did not finish: " + failure.message())
                .or(() -> Optional.of(findings.deferred())
                        .filter(why -> !why.isEmpty())
                        .map(why -> "the last retention run deleted nothing: " + why))
                .map(message -> warning(message, remedy));
    }

    private static Wait warning(String message, String remedy) {
        return new Wait(Check.RETENTION_BLOCKED, "spec.backup.retention", message, remedy);
    }

    /** Returns the status, which changes when a run finishes. */
    BackupStatus run(
            Observation observation,
            Backup spec,
            Source.Ready source,
            Listing cached,
            BackupStatus before,
            Instant now) {
        String last = before.lastRetentionTime();
        long chainMillis = latestChainMillis(observation);
        boolean newChain = last != null
                && chainMillis
                        > checkedUntilMillis.orElse(
                                Instant.parse(last).plusSeconds(1).toEpochMilli());
        BackupStatus status = newChain ? before.withRetention(null, last, before.retentionRequest()) : before;
        Map<String, String> annotations = observation.cluster().getMetadata().getAnnotations();
        String annotation = annotations == null ? null : annotations.get(Labels.APPLY_RETENTION);
        boolean mayDelete = !observation.spec().paused() && !cached.mayHaveRunningBackup(cluster);
        if (!state.isDue(status, annotation, source.isRecoverable(), mayDelete, newChain, findings, now)) {
            return status;
        }
        if (mayDelete && !state.running()) {
            // The cache may lag, so only a fresh list can allow a run to begin with deletion.
            Listing fresh = effects.listWithoutCache();
            if (fresh instanceof Listing.Failed(String why)) {
                state = state.calling(annotation, false);
                failed("the operator cannot list KvBackups: " + why, now);
                return status;
            }
            mayDelete = !fresh.mayHaveRunningBackup(cluster);
        }
        if (!state.running()) {
            checkingUntilMillis = Math.max(chainMillis, now.toEpochMilli());
        }
        state = state.calling(annotation, mayDelete);
        CallResult<ApplyRetentionResponse> result = effects.applyRetention(
                source,
                state.call(Durations.parse(spec.retention()).orElseThrow()).toBuilder()
                        .addAllExpectedBackups(FinishedBackups.expected(cached.of(cluster), source.clusterId(), now))
                        .build());
        switch (result) {
            case CallResult.Failed<ApplyRetentionResponse>(String why) -> failed(why, now);
            case CallResult.Responded<ApplyRetentionResponse>(ApplyRetentionResponse response) -> {
                if (response.hasReport()) {
                    checkedUntilMillis = OptionalLong.of(checkingUntilMillis);
                    return finished(response.getReport(), source, cached.of(cluster), status, now);
                }
                if (response.hasProblem()) {
                    failed(response.getProblem().getMessage(), now);
                }
                return status.withRetentionProgress(
                        JobText.of(response.getProgress()).orElse(null));
            }
        }
        return status;
    }

    /** A new chain may mean that the archive was emptied or changed, so the window and the backups are checked again. */
    private static long latestChainMillis(Observation observation) {
        return new Archives(observation)
                .reports().values().stream()
                        .mapToLong(ArchiveStatus::getChainStartedMillis)
                        .max()
                        .orElse(0);
    }

    private void failed(String why, Instant now) {
        LOG.warn("event=retention-failed cluster={} why=\"{}\"", cluster, why);
        state = state.failed(why, now);
    }

    private BackupStatus finished(
            RetentionReport report, Source.Ready source, List<Request> backups, BackupStatus status, Instant now) {
        LOG.info(
                "event=retention-applied cluster={} deletedObjects={} archiveBytes={}",
                cluster,
                report.getDeletedObjects(),
                report.getArchiveBytes());
        findings = new Retention.Findings(
                state.allowsDeletion() ? report.getDeferred() : findings.deferred(),
                report.getDamagedPartitionsCount() > 0);
        if (findings.damagedChains()) {
            effects.renewSnapshots(source, report.getDamagedPartitionsList(), now);
        }
        Set<String> withoutManifest = FinishedBackups.withoutManifest(backups, source.clusterId(), report);
        Set<String> lost = state.confirmed(withoutManifest);
        try {
            backups.forEach(backup ->
                    effects.setStatus(backup, FinishedBackups.checked(backup, source.clusterId(), report, lost), now));
        } catch (KubernetesClientException e) {
            failed("the status of a KvBackup could not be updated: " + ApiErrors.describe(e), now);
            return status;
        }
        state = state.finished(withoutManifest);
        if (!state.unconfirmed().isEmpty()) {
            return status;
        }
        // Rounded up, so that a restore accepts the time that is shown.
        String earliest = report.getEarliestMillis() == 0
                ? null
                : Instant.ofEpochSecond(Math.ceilDiv(report.getEarliestMillis(), 1000))
                        .toString();
        return status.withRetention(
                earliest, now.truncatedTo(ChronoUnit.SECONDS).toString(), state.request());
    }
}
