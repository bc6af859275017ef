package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** The initial data of a new cluster. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record Bootstrap(
        @JsonPropertyDescription(
                "Restores the data of another cluster from its archive. The clusters may differ in name, replicas, replicationFactor, partitions and mode, but must have the same conflictResolution and resolver.")
        @Nullable Restore restore) {}
