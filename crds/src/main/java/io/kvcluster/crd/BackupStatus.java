package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** The recovery window and the latest backup.  */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupStatus(
        @JsonPropertyDescription(
                "Earliest time to which the cluster can be restored, apart from named backups, in RFC 3339 format. Updated when retention runs.")
        @Nullable String earliestRecoveryTime,

        @JsonPropertyDescription("Name of the newest completed KvBackup.") @Nullable String lastBackup,

        @JsonPropertyDescription("Recovery point of the newest completed KvBackup, in RFC 3339 format.") @Nullable String lastBackupTime,

        @JsonPropertyDescription("Time when retention last ran, in RFC 3339 format.") @Nullable String lastRetentionTime,

        @JsonPropertyDescription(
                "The value of the annotation kvcluster.io/apply-retention when the last retention run began.")
        @Nullable String retentionRequest,

        @JsonPropertyDescription(
                "Time of the next scheduled backup, in RFC 3339 format. It is in the past while that backup cannot be created.")
        @Nullable String nextScheduleTime) {
    public static final BackupStatus EMPTY = new BackupStatus(null, null, null, null, null, null);

    public BackupStatus withLastBackup(@Nullable String name, @Nullable String time) {
        return new BackupStatus(
                earliestRecoveryTime, name, time, lastRetentionTime, retentionRequest, nextScheduleTime);
    }

    public BackupStatus withRetention(@Nullable String earliest, String time, @Nullable String request) {
        return new BackupStatus(earliest, lastBackup, lastBackupTime, time, request, nextScheduleTime);
    }

    public BackupStatus withNextSchedule(@Nullable String time) {
        return new BackupStatus(
                earliestRecoveryTime, lastBackup, lastBackupTime, lastRetentionTime, retentionRequest, time);
    }
}
