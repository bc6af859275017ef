package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;

/** The state of a KvBackup. */
public enum BackupState {
    @JsonProperty("Pending")
    PENDING,
    @JsonProperty("Running")
    RUNNING,
    @JsonProperty("Verifying")
    VERIFYING,
    @JsonProperty("Completed")
    COMPLETED,
    @JsonProperty("Failed")
    FAILED,
    @JsonProperty("Damaged")
    DAMAGED;

    /** Returns whether the operator has stopped working on the backup. */
    public boolean isFinished() {
        return this == COMPLETED || this == FAILED || this == DAMAGED;
    }

    /** Returns the name that the API uses, such as Pending. */
    public String apiName() {
        return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
    }
}
