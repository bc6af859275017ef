package io.kvcluster.operator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.BackupStatus;
import io.kvcluster.crd.RecoveryGap;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupMetricsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final BackupMetrics metrics = new BackupMetrics(registry);
    private final BackupFixture fixture = new BackupFixture();

    @Test
    void aFailureIsReportedUntilTheNextBackupCompletes() {
        fixture.onBackup = _ -> BackupFixture.problem(ArchiveProblem.Kind.DAMAGED, "corrupt");
        assertThat(afterBackup("first"))
                .containsEntry("kvcluster_last_backup_failed", 1.0)
                .containsEntry("kvcluster_backups Failed", 1.0)
                .doesNotContainKey("kvcluster_last_backup_timestamp_seconds");

        fixture.onBackup = fixture::complete;
        assertThat(afterBackup("second"))
                .containsEntry("kvcluster_last_backup_failed", 0.0)
                .containsEntry("kvcluster_backups Completed", 1.0)
                .containsEntry("kvcluster_backups Damaged", 0.0)
                .containsEntry("kvcluster_last_backup_timestamp_seconds", (double)
                        Instant.parse(fixture.status("second").time()).getEpochSecond());

        metrics.forget(BackupFixture.KEY);
        assertThat(values()).isEmpty();
    }

    @Test
    void exportsTheEndAndTheGapsOfTheRecoveryWindow() {
        RecoveryGap gap = new RecoveryGap("1970-01-01T00:00:10Z", "1970-01-01T00:00:50Z", RecoveryGap.INTERRUPTED);
        metrics.updateWindow(
                BackupFixture.KEY, BackupStatus.EMPTY.withWindow("1970-01-01T00:01:00Z", List.of(gap), null));
        assertThat(values())
                .isEqualTo(Map.of("kvcluster_latest_recovery_timestamp_seconds", 60.0, "kvcluster_recovery_gaps", 1.0));
        metrics.forget(BackupFixture.KEY);
        assertThat(values()).isEmpty();
    }

    private Map<String, Double> afterBackup(String name) {
        fixture.create(name);
        fixture.run(3);
        metrics.update(BackupFixture.KEY, fixture.store.list("ns").of(BackupFixture.KEY), fixture.summary());
        return values();
    }

    private Map<String, Double> values() {
        Map<String, Double> values = new HashMap<>();
        registry.scrape()
                .forEach(metric -> ((GaugeSnapshot) metric).getDataPoints().forEach(point -> {
                    String state = point.getLabels().get("state");
                    values.put(metric.getMetadata().getName() + (state == null ? "" : " " + state), point.getValue());
                }));
        return values;
    }
}
