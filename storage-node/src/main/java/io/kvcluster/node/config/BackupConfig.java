package io.kvcluster.node.config;

import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.BackupSettings;
import io.kvcluster.node.seams.CountingArchive;
import java.time.Duration;
import java.util.Optional;

/**
 * The KV_BACKUP_* variables.
 *
 * @param namespace the cluster's Kubernetes namespace, which identifies the cluster in the archive; may be empty
 */
public record BackupConfig(
        ArchiveLocation location, String namespace, Duration rpo, long bytesPerSecond, Duration maxHold) {
    private static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SNAPSHOT_INTERVAL = Duration.ofHours(24);
    private static final long MAX_BUFFER_BYTES = 32L << 20;
    private static final int BUFFER_SHARE_OF_HEAP = 16;
    private static final long MIN_LOG_BYTES = 16L << 20;

    static Optional<BackupConfig> read(Variables read) {
        return ArchiveLocation.read(read, "KV_BACKUP")
                .map(location -> new BackupConfig(
                        location,
                        read.isSet("KV_BACKUP_NAMESPACE") ? read.name("KV_BACKUP_NAMESPACE") : "",
                        read.millis(
                                "KV_BACKUP_RPO_MILLIS",
                                Duration.ofSeconds(30),
                                Duration.ofSeconds(3),
                                Duration.ofHours(1)),
                        read.longNumber("KV_BACKUP_BYTES_PER_SECOND", 20L << 20, 1, 1L << 40),
                        read.millis(
                                "KV_BACKUP_MAX_HOLD_MILLIS",
                                Duration.ofHours(24),
                                Duration.ofSeconds(1),
                                Duration.ofDays(30))));
    }

    public Archiver.Target target(long heapBytes, BackupEvents events) {
        long bufferBytes = Math.min(MAX_BUFFER_BYTES, heapBytes / BUFFER_SHARE_OF_HEAP);
        return new Archiver.Target(
                new CountingArchive(location.open(), events::uploaded),
                namespace,
                new BackupSettings(
                        rpo, ROUND_INTERVAL, bufferBytes, bytesPerSecond, SNAPSHOT_INTERVAL, MIN_LOG_BYTES, maxHold),
                events);
    }
}
