package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import org.jspecify.annotations.Nullable;

/** Quorums of level eventual. Each defaults to a majority of the replication factor. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record Quorums(
        @JsonPropertyDescription(
                "Number of replicas that must respond to a read. Must not exceed replicationFactor. Defaults to a majority.")
        @Nullable @Min(1) @Max(7) Integer read,

        @JsonPropertyDescription(
                "Number of replicas that must acknowledge a write. Must not exceed replicationFactor. Defaults to a majority.")
        @Nullable @Min(1) @Max(7) Integer write) {}
