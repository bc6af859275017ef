package io.kvcluster.operator.backup;

import io.kvcluster.crd.BackupState;
import io.kvcluster.crd.BackupStatus;
import io.kvcluster.operator.resources.ClusterKey;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The metrics of KvBackups and of the recovery window. Thread-safe. */
final class BackupMetrics {
    private final Gauge lastBackup;
    private final Gauge lastFailed;
    private final Gauge byState;
    private final Gauge latestRecovery;
    private final Gauge gaps;

    BackupMetrics(PrometheusRegistry registry) {
        lastBackup = Gauge.builder()
                .name("kvcluster_last_backup_timestamp_seconds")
                .help("Recovery point of the newest completed backup, in seconds since the epoch.")
                .labelNames("namespace", "cluster")
                .register(registry);
        lastFailed = Gauge.builder()
                .name("kvcluster_last_backup_failed")
                .help("1 if the newest finished KvBackup is Failed, otherwise 0.")
                .labelNames("namespace", "cluster")
                .register(registry);
        byState = Gauge.builder()
                .name("kvcluster_backups")
                .help("Number of KvBackups, by state.")
                .labelNames("namespace", "cluster", "state")
                .register(registry);
        latestRecovery = Gauge.builder()
                .name("kvcluster_latest_recovery_timestamp_seconds")
                .help("End of the recovery window, in seconds since the epoch.")
                .labelNames("namespace", "cluster")
                .register(registry);
        gaps = Gauge.builder()
                .name("kvcluster_recovery_gaps")
                .help("Number of gaps in the recovery window.")
                .labelNames("namespace", "cluster")
                .register(registry);
    }

    /** @param backups oldest first */
    void update(ClusterKey cluster, List<Request> backups, @Nullable BackupStatus status) {
        setTime(lastBackup, cluster, status == null ? null : status.lastBackupTime());
        Optional<BackupState> newest = backups.reversed().stream()
                .map(Request::state)
                .filter(BackupState::isFinished)
                .findFirst();
        lastFailed
                .labelValues(cluster.namespace(), cluster.name())
                .set(newest.equals(Optional.of(BackupState.FAILED)) ? 1 : 0);
        for (BackupState state : BackupState.values()) {
            long count =
                    backups.stream().filter(backup -> backup.state() == state).count();
            byState.labelValues(cluster.namespace(), cluster.name(), state.apiName())
                    .set((double) count);
        }
    }

    void updateWindow(ClusterKey cluster, BackupStatus status) {
        setTime(latestRecovery, cluster, status.latestRecoveryTime());
        gaps.labelValues(cluster.namespace(), cluster.name())
                .set(RecoveryWindow.gapsOf(status).size());
    }

    private static void setTime(Gauge gauge, ClusterKey cluster, @Nullable String time) {
        if (time == null) {
            gauge.remove(cluster.namespace(), cluster.name());
        } else {
            gauge.labelValues(cluster.namespace(), cluster.name())
                    .set((double) Instant.parse(time).getEpochSecond());
        }
    }

    void forget(ClusterKey cluster) {
        latestRecovery.remove(cluster.namespace(), cluster.name());
        gaps.remove(cluster.namespace(), cluster.name());
        lastBackup.remove(cluster.namespace(), cluster.name());
        lastFailed.remove(cluster.namespace(), cluster.name());
        for (BackupState state : BackupState.values()) {
            byState.remove(cluster.namespace(), cluster.name(), state.apiName());
        }
    }
}
