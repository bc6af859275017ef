package io.kvcluster.operator.backup;

import io.kvcluster.crd.BackupState;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.crd.KvBackupStatus;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Durations;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.proto.backup.BackupProgress;
import io.kvcluster.proto.backup.CompleteBackupRequest;
import io.kvcluster.proto.backup.CompletedBackup;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Reads a KvBackup, and derives its next status. The object belongs to a cache and is never modified. */
record Request(KvBackup object) {
    static final Comparator<Request> OLDEST_FIRST =
            Comparator.comparing(Request::created).thenComparing(Request::name);

    private static final List<String> UNITS = List.of("Ki", "Mi", "Gi", "Ti", "Pi", "Ei");

    String name() {
        return object.getMetadata().getName();
    }

    String uid() {
        return object.getMetadata().getUid();
    }

    ClusterKey cluster() {
        return new ClusterKey(
                object.getMetadata().getNamespace(), object.getSpec().cluster());
    }

    KvBackupStatus status() {
        return Objects.requireNonNullElse(object.getStatus(), KvBackupStatus.EMPTY);
    }

    BackupState state() {
        return Objects.requireNonNullElse(status().state(), BackupState.PENDING);
    }

    boolean belongsTo(String clusterId) {
        return clusterId.equals(status().clusterId());
    }

    boolean isScheduled() {
        Map<String, String> labels = object.getMetadata().getLabels();
        return labels != null && labels.containsKey(Labels.SCHEDULE);
    }

    /**
     * Returns a time after the object's creation. The API server truncates creationTimestamp to seconds, and the backup has to contain the writes from the rest of that second too.
     */
    Instant created() {
        return Instant.parse(object.getMetadata().getCreationTimestamp()).plusSeconds(1);
    }

    Instant expires() {
        return created().plus(Durations.parse(object.getSpec().keepFor()).orElseThrow());
    }

    CompleteBackupRequest call() {
        return CompleteBackupRequest.newBuilder()
                .setName(name())
                .setCreatedMillis(created().toEpochMilli())
                .setExpiresMillis(expires().toEpochMilli())
                .build();
    }

    /** Returns the status with another state. A result is kept. */
    KvBackupStatus with(BackupState state, String message) {
        KvBackupStatus before = status();
        Integer percent = before.time() == null ? null : before.percent();
        return new KvBackupStatus(
                state,
                message,
                before.time(),
                before.size(),
                before.bytes(),
                before.records(),
                percent,
                before.clusterId(),
                expires().toString());
    }

    KvBackupStatus started(String clusterId, String message) {
        return new KvBackupStatus(
                BackupState.RUNNING,
                message,
                null,
                null,
                null,
                null,
                null,
                clusterId,
                expires().toString());
    }

    KvBackupStatus verifying(BackupProgress progress) {
        int percent = (int) Math.min(99, 100.0 * progress.getVerifiedBytes() / Math.max(1, progress.getTotalBytes()));
        return new KvBackupStatus(
                BackupState.VERIFYING,
                "reading the backup back from the archive",
                null,
                null,
                null,
                null,
                percent,
                status().clusterId(),
                expires().toString());
    }

    KvBackupStatus completed(CompletedBackup result) {
        return new KvBackupStatus(
                BackupState.COMPLETED,
                "read back " + result.getRecords() + " records"
                        + (result.getSampledKeys() == 0
                                ? "; no live key was old enough for a comparison with the cluster"
                                : " and found all " + result.getSampledKeys() + " sampled keys"),
                Instant.ofEpochMilli(result.getTimeMillis())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString(),
                size(result.getBytes()),
                result.getBytes(),
                result.getRecords(),
                100,
                status().clusterId(),
                expires().toString());
    }

    /** Formats a size as a Kubernetes quantity with at most one decimal. */
    static String size(long bytes) {
        if (bytes < 1024) {
            return Long.toString(bytes);
        }
        int unit = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return String.format(Locale.ROOT, "%.1f", bytes / Math.pow(1024, unit)).replaceFirst("\\.0$", "")
                + UNITS.get(unit - 1);
    }
}
