package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** The progress or result of {@code spec.bootstrap.restore}. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record RestoreStatus(
        @JsonPropertyDescription(
                "Planning, Loading, Completed, Failed or Skipped. After Failed, the operator keeps retrying, and continues once the cause is corrected.")
        String phase,

        @JsonPropertyDescription("Human-readable details. After a failure, the cause and the remedy.") @Nullable String message,

        @JsonPropertyDescription("ID of the cluster whose archive is restored.") @Nullable String sourceClusterId,

        @JsonPropertyDescription(
                "The restored data contains every write that the source acknowledged at level Quorum or above before this time.")
        @Nullable String completeUntil,

        @JsonPropertyDescription("Number of partitions of the source cluster.") @Nullable Integer partitions,

        @JsonPropertyDescription("Number of source partitions that have been imported.") @Nullable Integer loadedPartitions,

        @JsonPropertyDescription("Estimated progress, from 0 to 100.") @Nullable Integer percent,

        @JsonPropertyDescription(
                "Says if the restored data is no cut, and names other data in the archive that you may want instead: another cluster of the same name, or the state before a loss of data.")
        @Nullable String warning) {
    public static final String PLANNING = "Planning";
    public static final String LOADING = "Loading";
    public static final String COMPLETED = "Completed";
    public static final String FAILED = "Failed";
    public static final String SKIPPED = "Skipped";
}
