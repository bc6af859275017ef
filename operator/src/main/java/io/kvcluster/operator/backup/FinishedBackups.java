package io.kvcluster.operator.backup;

import io.kvcluster.crd.BackupState;
import io.kvcluster.crd.KvBackupStatus;
import io.kvcluster.proto.backup.ArchivedBackup;
import io.kvcluster.proto.backup.RetentionReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Rules for the finished backups of one cluster name. Pure. Every list is sorted oldest first. */
final class FinishedBackups {
    /** The minimum lifetime of a failed backup, so that its message can be read. */
    static final Duration FAILURE_SHOWN_FOR = Duration.ofHours(48);

    private FinishedBackups() {}

    /** Returns the objects to delete. The newest completed backup of a cluster ID stays, as it does in the archive. */
    static List<Request> expired(List<Request> backups, Instant now) {
        List<Request> expired = new ArrayList<>();
        Set<String> completedLater = new HashSet<>();
        for (Request backup : backups.reversed()) {
            String clusterId = Objects.requireNonNullElse(backup.status().clusterId(), "");
            boolean dispensable = switch (backup.state()) {
                case PENDING, RUNNING, VERIFYING -> false;
                case COMPLETED, DAMAGED -> completedLater.contains(clusterId);
                case FAILED -> now.isAfter(backup.created().plus(FAILURE_SHOWN_FOR));
            };
            if (dispensable && now.isAfter(backup.expires())) {
                expired.add(backup);
            }
            if (backup.state() == BackupState.COMPLETED) {
                completedLater.add(clusterId);
            }
        }
        return expired;
    }

    static Optional<Request> newestCompleted(List<Request> backups, String clusterId) {
        return backups.reversed().stream()
                .filter(backup -> backup.state() == BackupState.COMPLETED && backup.belongsTo(clusterId))
                .findFirst();
    }

    /** Includes damaged backups, because an incomplete listing also makes a backup look damaged. */
    static List<ArchivedBackup> expected(List<Request> backups, String clusterId, Instant now) {
        return backups.stream()
                .filter(backup -> backup.state() == BackupState.COMPLETED || backup.state() == BackupState.DAMAGED)
                .filter(backup -> backup.belongsTo(clusterId) && now.isBefore(backup.expires()))
                .map(backup -> ArchivedBackup.newBuilder()
                        .setName(backup.name())
                        .setCreatedMillis(backup.created().toEpochMilli())
                        .build())
                .toList();
    }

    /** Returns the UIDs of the completed backups for which the report has no manifest. */
    static Set<String> withoutManifest(List<Request> backups, String clusterId, RetentionReport report) {
        return backups.stream()
                .filter(backup -> backup.state() == BackupState.COMPLETED && backup.belongsTo(clusterId))
                .filter(backup -> manifest(backup, report).isEmpty())
                .map(Request::uid)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the status of a backup after a listing of the archive. A damaged backup is Completed again once its objects have been put back.
     *
     * @param lost the UIDs of the backups whose manifests are known to be missing
     */
    static KvBackupStatus checked(Request backup, String clusterId, RetentionReport report, Set<String> lost) {
        boolean wasCompleted = backup.state() == BackupState.COMPLETED || backup.state() == BackupState.DAMAGED;
        if (!wasCompleted || !backup.belongsTo(clusterId)) {
            return backup.status();
        }
        Optional<ArchivedBackup> manifest = manifest(backup, report);
        if (manifest.isEmpty()) {
            return lost.contains(backup.uid())
                    ? backup.with(
                            BackupState.DAMAGED,
                            "the archive has no manifest of this backup. If spec.backup has changed, restore from the previous location; otherwise create another KvBackup and delete this one")
                    : backup.status();
        }
        String damage = manifest.get().getDamage();
        if (!damage.isEmpty()) {
            return backup.with(
                    BackupState.DAMAGED,
                    damage
                            + ". The backup cannot be restored; put the object back, or create another KvBackup and delete this one");
        }
        return backup.state() == BackupState.DAMAGED
                ? backup.with(BackupState.COMPLETED, "the archive has all objects of the backup again")
                : backup.status();
    }

    private static Optional<ArchivedBackup> manifest(Request backup, RetentionReport report) {
        // A name can be reused after its KvBackup was deleted.
        return report.getBackupsList().stream()
                .filter(manifest -> manifest.getName().equals(backup.name()))
                .filter(manifest ->
                        manifest.getCreatedMillis() == backup.created().toEpochMilli())
                .findFirst();
    }
}
