package io.kvcluster.node.telemetry;

import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.DamagedArchiveException;
import io.kvcluster.node.seams.ArchiveDeniedException;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;

/** The counters of the backup archiver. Thread-safe. */
final class ArchiveMetrics implements BackupEvents {
    private final CounterDataPoint denied;
    private final CounterDataPoint damaged;
    private final CounterDataPoint unreachable;
    private final Counter uploadedBytes;
    private final Counter chainRestarts;

    ArchiveMetrics(PrometheusRegistry registry) {
        Counter errors =
                counter(registry, "kvstore_archive_errors_total", "Failed requests of the backup archiver", "reason");
        denied = errors.labelValues("denied");
        damaged = errors.labelValues("damaged");
        unreachable = errors.labelValues("unreachable");
        uploadedBytes = counter(
                registry, "kvstore_archive_uploaded_bytes_total", "Compressed bytes written to the backup archive");
        chainRestarts = counter(
                registry,
                "kvstore_archive_chain_restarts_total",
                "Times that a partition's log could not be continued and started again with a snapshot");
    }

    private static Counter counter(PrometheusRegistry registry, String name, String help, String... labels) {
        return Counter.builder()
                .name(name)
                .help(help)
                .labelNames(labels)
                .withoutExemplars()
                .register(registry);
    }

    @Override
    public void historyLost(int partition) {
        chainRestarts.inc();
    }

    @Override
    public void uploaded(int bytes) {
        uploadedBytes.inc(bytes);
    }

    @Override
    public void archiveFailed(IOException cause) {
        switch (cause) {
            case ArchiveDeniedException _ -> denied.inc();
            case DamagedArchiveException _ -> damaged.inc();
            default -> unreachable.inc();
        }
    }
}
