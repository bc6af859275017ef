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

        @JsonPropertyDescription("Time when retention last ran, in RFC 3339 format.") @Nullable String lastRetentionTime) {}
