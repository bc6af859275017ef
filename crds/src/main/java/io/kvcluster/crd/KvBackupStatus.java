package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The progress and the result of a backup. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record KvBackupStatus(
        @JsonPropertyDescription(
                "Pending: the backup cannot proceed yet. Running: it waits for a recovery point of every partition. Verifying: its data is being read back. Completed: it can be restored. Failed: it was not created. Damaged: it was completed, but the archive has since lost some of its data.")
        @Nullable BackupState state,

        @JsonPropertyDescription("Details of the state. For a problem, the cause and the remedy.") @Nullable String message,

        @JsonPropertyDescription(
                "The backup contains every write that was acknowledged at quorum or above before this time.")
        @Nullable String time,

        @JsonPropertyDescription("The value of bytes in readable form, such as 1.5Gi.") @Nullable String size,

        @JsonPropertyDescription(
                "Compressed size of the data that a restore reads. Backups share data, so their sizes do not add up to the size of the archive.")
        @Nullable Long bytes,

        @JsonPropertyDescription("Number of records that a restore reads, including tombstones and older versions.")
        @Nullable Long records,

        @JsonPropertyDescription("Percentage of the data that has been verified.") @Nullable Integer percent,

        @JsonPropertyDescription("ID of the cluster, which names its directory in the archive.") @Nullable String clusterId,

        @JsonPropertyDescription("Time after which retention may delete the backup.") @Nullable String expires,

        @JsonPropertyDescription("The metadata.generation that this status describes, or -1 before the first status.")
        @Nullable Long observedGeneration,

        @JsonPropertyDescription(
                "Standard Kubernetes conditions. Ready is True in the state Completed. Stalled is True in the states Failed and Damaged. The reason is the state.")
        @Nullable List<Condition> conditions) {
    public static final KvBackupStatus EMPTY = new KvBackupStatus(null, null, null, null, null, null, null, null, null);

    /** A status without conditions. */
    public KvBackupStatus(
            @Nullable BackupState state,
            @Nullable String message,
            @Nullable String time,
            @Nullable String size,
            @Nullable Long bytes,
            @Nullable Long records,
            @Nullable Integer percent,
            @Nullable String clusterId,
            @Nullable String expires) {
        this(state, message, time, size, bytes, records, percent, clusterId, expires, null, null);
    }

    public KvBackupStatus withConditions(@Nullable Long generation, @Nullable List<Condition> value) {
        return new KvBackupStatus(
                state, message, time, size, bytes, records, percent, clusterId, expires, generation, value);
    }

    public KvBackupStatus withoutConditions() {
        return withConditions(null, null);
    }
}
