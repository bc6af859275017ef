package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The recovery window and the latest backup.  */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupStatus(
        @JsonPropertyDescription(
                "Earliest time to which the cluster can be restored, apart from named backups. Updated when retention runs.")
        @Nullable String earliestRecoveryTime,

        @JsonPropertyDescription(
                "Newest time that is known to be archived and restorable. Updated once a minute, and when archiving stalls or stops.")
        @Nullable String latestRecoveryTime,

        @JsonPropertyDescription(
                "Parts of the recovery window in which a restore or an undo may refuse a time, oldest first. At most 32.")
        @Nullable List<RecoveryGap> gaps,

        @JsonPropertyDescription(
                "The cluster ID, recovery epoch and hash of the archive location to which the recovery window applies.")
        @Nullable String history,

        @JsonPropertyDescription("Name of the newest completed KvBackup.") @Nullable String lastBackup,

        @JsonPropertyDescription("Recovery point of the newest completed KvBackup.") @Nullable String lastBackupTime,

        @JsonPropertyDescription("Time when retention last ran.") @Nullable String lastRetentionTime,

        @JsonPropertyDescription(
                "The value of the annotation kvcluster.io/apply-retention when the last retention run began.")
        @Nullable String retentionRequest,

        @JsonPropertyDescription(
                "Time of the next scheduled backup. It is in the past while that backup cannot be created.")
        @Nullable String nextScheduleTime,

        @JsonPropertyDescription(
                "Archived data that this cluster lacks: other clusters of the same name, and the state before each loss of data.")
        @Nullable List<String> earlierData,

        @JsonPropertyDescription(
                "Progress of a retention run that takes more than 1,000 requests, or that waits for the archive.")
        @Nullable String retentionProgress) {
    public static final BackupStatus EMPTY =
            new BackupStatus(null, null, null, null, null, null, null, null, null, null, null);

    public BackupStatus withWindow(@Nullable String latest, List<RecoveryGap> newGaps, @Nullable String newHistory) {
        return new BackupStatus(
                earliestRecoveryTime,
                latest,
                newGaps.isEmpty() ? null : newGaps,
                newHistory,
                lastBackup,
                lastBackupTime,
                lastRetentionTime,
                retentionRequest,
                nextScheduleTime,
                earlierData,
                retentionProgress);
    }

    public BackupStatus withLastBackup(@Nullable String name, @Nullable String time) {
        return new BackupStatus(
                earliestRecoveryTime,
                latestRecoveryTime,
                gaps,
                history,
                name,
                time,
                lastRetentionTime,
                retentionRequest,
                nextScheduleTime,
                earlierData,
                retentionProgress);
    }

    public BackupStatus withRetention(@Nullable String earliest, @Nullable String time, @Nullable String request) {
        return new BackupStatus(
                earliest,
                latestRecoveryTime,
                gaps,
                history,
                lastBackup,
                lastBackupTime,
                time,
                request,
                nextScheduleTime,
                earlierData,
                retentionProgress);
    }

    public BackupStatus withNextSchedule(@Nullable String time) {
        return new BackupStatus(
                earliestRecoveryTime,
                latestRecoveryTime,
                gaps,
                history,
                lastBackup,
                lastBackupTime,
                lastRetentionTime,
                retentionRequest,
                time,
                earlierData,
                retentionProgress);
    }

    public BackupStatus withEarlierData(List<String> data) {
        return new BackupStatus(
                earliestRecoveryTime,
                latestRecoveryTime,
                gaps,
                history,
                lastBackup,
                lastBackupTime,
                lastRetentionTime,
                retentionRequest,
                nextScheduleTime,
                data.isEmpty() ? null : data,
                retentionProgress);
    }

    public BackupStatus withRetentionProgress(@Nullable String progress) {
        return new BackupStatus(
                earliestRecoveryTime,
                latestRecoveryTime,
                gaps,
                history,
                lastBackup,
                lastBackupTime,
                lastRetentionTime,
                retentionRequest,
                nextScheduleTime,
                earlierData,
                progress);
    }
}
